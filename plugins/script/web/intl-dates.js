// The patterns of American English for `Intl.DateTimeFormat`.

const MONTHS =
  "January February March April May June July August September October November December";
const WEEKDAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday";
const NUMERIC_DATE = { year: "numeric", month: "numeric", day: "numeric" };
/** @type {Record<string, Options>} */
const DATE_STYLES = {
  full: { ...NUMERIC_DATE, month: "long", weekday: "long" },
  long: { ...NUMERIC_DATE, month: "long" },
  medium: { ...NUMERIC_DATE, month: "short" },
  short: { ...NUMERIC_DATE, year: "2-digit" },
};
const FIELDS = ["weekday", "year", "month", "day", "hour", "minute", "second"];
const MINUTE_MS = 60_000;

/** @typedef {Record<string, any>} Options */
/** @typedef {{type: string, value: string}} Part */
/** @typedef {{name: string, offsetAt(time: Date): number}} Zone Offsets are minutes to the east. */

const twoDigits = (/** @type {number} */ number) => String(number % 100).padStart(2, "0");
const literal = (/** @type {string} */ value) => ({ type: "literal", value });

/** @type {(groups: Part[][], separator: string) => Part[]} Skips the empty groups. */
const joinParts = (groups, separator) =>
  groups
    .filter((group) => group.length > 0)
    .flatMap((group, index) => (index > 0 ? [literal(separator), ...group] : group));

/** @param {number} minutes */
function offsetName(minutes) {
  const size = Math.abs(minutes);
  const clock = `${twoDigits(Math.floor(size / 60))}:${twoDigits(size % 60)}`;
  return minutes === 0 ? "UTC" : (minutes < 0 ? "-" : "+") + clock;
}

/**
 * Returns the zone with a name, or else the daemon's, which is known only by its offsets.
 * @param {string | undefined} name
 * @returns {Zone}
 */
export function zoneOf(name) {
  if (name === undefined) {
    const offsetAt = (/** @type {Date} */ time) => -time.getTimezoneOffset();
    return { name: offsetName(offsetAt(new Date())), offsetAt };
  }

  const match = /^(?:(?:Etc\/)?(?:UTC|GMT)|([+-])(\d\d):?(\d\d)?)$/i.exec(name);
  if (!match) {
    throw new RangeError(`a one-file tool lacks the time zone ${name}; use UTC or an offset`);
  }
  const [, sign, hours = 0, minutes = 0] = match;
  const offset = (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  return { name: offsetName(offset), offsetAt: () => offset };
}

/** Replaces the styles by their fields. Without any field, the date is shown. */
function fieldsOf(/** @type {Options} */ options) {
  const { dateStyle, timeStyle } = options;
  const time = timeStyle && {
    hour: "numeric",
    minute: "2-digit",
    second: timeStyle === "short" ? undefined : "2-digit",
    timeZoneName: ["long", "full"].includes(timeStyle) ? "short" : undefined,
  };
  const fields = { ...options, ...DATE_STYLES[dateStyle], ...time };
  return FIELDS.some((field) => fields[field]) ? fields : { ...fields, ...NUMERIC_DATE };
}

/** @type {(type: string, number: number, style: string | undefined, names?: string) => Part[]} */
function part(type, number, style, names = "") {
  if (!style) return [];
  if (style === "numeric") return [{ type, value: String(number) }];
  if (style === "2-digit") return [{ type, value: twoDigits(number) }];
  const length = style === "narrow" ? 1 : style === "short" ? 3 : Infinity;
  return [{ type, value: names.split(" ")[number - 1].slice(0, length) }];
}

/** @type {(local: Date, fields: Options) => Part[]} */
function calendarParts(local, fields) {
  const weekday = part("weekday", local.getUTCDay() + 1, fields.weekday, WEEKDAYS);
  const month = part("month", local.getUTCMonth() + 1, fields.month, MONTHS);
  const day = part("day", local.getUTCDate(), fields.day);
  const year = part("year", local.getUTCFullYear(), fields.year);

  const isNamed = ["long", "short", "narrow"].includes(fields.month);
  const date = isNamed
    ? joinParts([joinParts([month, day], " "), year], fields.day ? ", " : " ")
    : joinParts([month, day, year], "/");
  return joinParts([weekday, date], ", ");
}

/** @type {(local: Date, fields: Options) => Part[]} */
function clockParts(local, fields) {
  const hours = local.getUTCHours();
  const hasPeriod = fields.hour && (fields.hour12 ?? !/^h2/.test(fields.hourCycle ?? ""));
  const hour = hasPeriod
    ? part("hour", hours % 12 || 12, fields.hour)
    : part("hour", hours, fields.hour && "2-digit");
  const minute = part("minute", local.getUTCMinutes(), fields.minute && "2-digit");
  const second = part("second", local.getUTCSeconds(), fields.second && "2-digit");

  const period = hasPeriod ? [{ type: "dayPeriod", value: hours < 12 ? "AM" : "PM" }] : [];
  return joinParts([joinParts([hour, minute, second], ":"), period], " ");
}

/** @type {(time: Date, zone: Zone, options: Options) => Part[]} */
export function dateParts(time, zone, options) {
  if (Number.isNaN(time.getTime())) throw new RangeError("the date is invalid");
  const fields = fieldsOf(options);
  const offset = zone.offsetAt(time);
  const local = new Date(time.getTime() + offset * MINUTE_MS);

  const value = offsetName(offset).replace(/^([+-])0?(\d+)(?::00)?/, "GMT$1$2");
  const zoneName = fields.timeZoneName ? [{ type: "timeZoneName", value }] : [];
  const clock = joinParts([clockParts(local, fields), zoneName], " ");
  return joinParts([calendarParts(local, fields), clock], fields.month === "long" ? " at " : ", ");
}
