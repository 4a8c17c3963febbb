// `Intl`, whose only locale is American English. As the standard demands, a request for any other
// locale gets that one. Real locale data would be several times the size of the engine.
import { engine } from "../sdk/text.js";
import { dateParts, zoneOf } from "./intl-dates.js";

const LOCALE = "en-US";
/** The order in which the Unicode Collation Algorithm has these, before digits and letters. */
const PUNCTUATION = "\t\n\v\f\r _-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$";
/** @type {Record<string, number[]>} Which of letters, accents and case are compared. */
const LEVELS = { base: [0], accent: [0, 1], case: [0, 2], variant: [0, 1, 2] };
const FIXED_FOR_NUMBERS = {
  minimumSignificantDigits: 1,
  numberingSystem: "latn",
  roundingIncrement: 1,
  roundingMode: "halfExpand",
  roundingPriority: "auto",
  signDisplay: "auto",
  trailingZeroDisplay: "auto",
};
const FIXED_FOR_DATES = {
  calendar: "gregory",
  dayPeriod: undefined,
  era: undefined,
  fractionalSecondDigits: undefined,
  numberingSystem: "latn",
};

/** @typedef {Record<string, any>} Options */
/** @typedef {{type: string, value: string}} Part */

const join = (/** @type {Part[]} */ parts) => parts.map((part) => part.value).join("");
const listOf = (/** @type {unknown} */ locales = []) => [locales].flat().map(String);

/**
 * Throws for an unsupported option, because ignoring it would give a wrong text.
 * @param {Options} options
 * @param {Options} defaults The only value that each of these options may have.
 */
function refuseOthers(options, defaults) {
  for (const [name, usual] of Object.entries(defaults)) {
    if (options[name] !== undefined && options[name] !== usual) {
      throw new RangeError(`a one-file tool cannot format with ${name}: ${options[name]}`);
    }
  }
}

class Service {
  /** @type {Options} */
  options;

  /**
   * @param {Options} defaults
   * @param {Options} given
   */
  constructor(defaults, given = {}) {
    const defined = Object.entries(given).filter(([, value]) => value !== undefined);
    this.options = { ...defaults, ...Object.fromEntries(defined), locale: LOCALE };
  }

  /** @param {unknown} locales */
  static supportedLocalesOf(locales) {
    return listOf(locales).filter((locale) => /^en(-US)?$/i.test(locale));
  }

  resolvedOptions() {
    return { ...this.options };
  }
}

class Segmenter extends Service {
  constructor(/** @type {unknown} */ _locales, options = {}) {
    super({ granularity: "grapheme" }, options);
  }

  /** @param {unknown} text */
  segment(text) {
    const input = String(text);
    const { granularity } = this.options;
    const lengths = engine.segmentLengths(input.toWellFormed(), granularity);
    function* segments() {
      let index = 0;
      for (const length of lengths) {
        const segment = input.slice(index, index + length);
        const word = granularity === "word" && { isWordLike: /[\p{L}\p{N}]/u.test(segment) };
        yield { segment, index, input, ...word };
        index += length;
      }
    }
    const containing = (at = 0) =>
      segments().find(({ segment, index }) => index <= at && at < index + segment.length);
    return { [Symbol.iterator]: segments, containing };
  }
}

class Collator extends Service {
  constructor(/** @type {unknown} */ _locales, options = {}) {
    super({ usage: "sort", sensitivity: "variant", numeric: false }, options);
  }

  /** @type {(a: unknown, b: unknown) => number} */
  compare = (a, b) => {
    const [left, right] = [this.#weigh(a), this.#weigh(b)];
    for (const level of LEVELS[this.options.sensitivity]) {
      const [x, y] = [left[level], right[level]];
      const index = x.findIndex((weight, index) => weight !== y[index]);
      if (index >= 0) return x[index] < y[index] ? -1 : 1;
      if (x.length < y.length) return -1;
    }
    return 0;
  };

  /** Returns the weights of a text's letters, of their accents and of their case. */
  #weigh(/** @type {unknown} */ text) {
    const unit = this.options.numeric ? /(\d+|\P{M})(\p{M}*)/gu : /(\P{M})(\p{M}*)/gu;
    /** @type {number[][]} */
    const [letters, accents, cases] = [[], [], []];
    for (const [, base, marks] of String(text).normalize("NFD").matchAll(unit)) {
      const lower = base.toLowerCase();
      if (/\d/.test(base)) letters.push(0, Number(base));
      else if (PUNCTUATION.includes(base)) letters.push(-1, PUNCTUATION.indexOf(base));
      else letters.push(1, lower.codePointAt(0) ?? 0);
      accents.push(marks.codePointAt(0) ?? 0);
      cases.push(Number((lower !== base) !== (this.options.caseFirst === "upper")));
    }
    return [letters, accents, cases];
  }
}

class ListFormat extends Service {
  constructor(/** @type {unknown} */ _locales, options = {}) {
    super({ type: "conjunction", style: "long" }, options);
  }

  /** @param {Iterable<string>} list */
  formatToParts(list) {
    const { type, style } = this.options;
    const and = style === "long" ? "and" : style === "short" ? "&" : "";
    const word = type === "disjunction" ? "or" : type === "conjunction" ? and : "";
    const comma = type === "unit" && style === "narrow" ? " " : ", ";
    return [...list].flatMap((value, index, { length }) => {
      const element = { type: "element", value };
      if (index === 0) return [element];
      const hasWord = word && index === length - 1;
      const separator = hasWord ? `${length > 2 ? "," : ""} ${word} ` : comma;
      return [{ type: "literal", value: separator }, element];
    });
  }

  /** @param {Iterable<string>} list */
  format(list) {
    return join(this.formatToParts(list));
  }
}

class PluralRules extends Service {
  constructor(/** @type {unknown} */ _locales, options = {}) {
    super({ type: "cardinal" }, options);
  }

  /** @param {number} number */
  select(number) {
    const count = Math.abs(number);
    if (this.options.type === "cardinal") return count === 1 ? "one" : "other";
    const isTeen = Math.floor((count % 100) / 10) === 1;
    return (!isTeen && ["other", "one", "two", "few"][count % 10]) || "other";
  }
}

class NumberFormat extends Service {
  constructor(/** @type {unknown} */ _locales, /** @type {Options} */ options = {}) {
    const { style = "decimal", notation = "standard", minimumFractionDigits = 0 } = options;
    if (!["decimal", "percent"].includes(style) || notation !== "standard") {
      throw new RangeError("a one-file tool can format only plain numbers and percentages");
    }
    refuseOthers(options, FIXED_FOR_NUMBERS);

    const maximumFractionDigits = Math.max(minimumFractionDigits, style === "percent" ? 0 : 3);
    const digits = { minimumIntegerDigits: 1, minimumFractionDigits, maximumFractionDigits };
    super({ style, numberingSystem: "latn", useGrouping: "auto", ...digits }, options);
  }

  /** @param {number | bigint | string} value */
  formatToParts(value) {
    const { style, useGrouping, minimumIntegerDigits, minimumFractionDigits } = this.options;
    const number = Number(value) * (style === "percent" ? 100 : 1);
    const isExact = typeof value === "bigint" && style === "decimal";
    const parts = number < 0 || Object.is(number, -0) ? [{ type: "minusSign", value: "-" }] : [];

    if (Number.isNaN(number)) parts.push({ type: "nan", value: "NaN" });
    else if (!Number.isFinite(number)) parts.push({ type: "infinity", value: "∞" });
    else {
      const digits = isExact ? String(value).replace("-", "") : this.#round(Math.abs(number));
      const [whole, rest = ""] = digits.split(".");
      const integer = whole.padStart(minimumIntegerDigits, "0");
      for (const [index, value] of (useGrouping ? groupsOf(integer) : [integer]).entries()) {
        if (index > 0) parts.push({ type: "group", value: "," });
        parts.push({ type: "integer", value });
      }
      const tail = rest.replace(/0+$/, "").padEnd(minimumFractionDigits, "0");
      if (tail) parts.push({ type: "decimal", value: "." }, { type: "fraction", value: tail });
    }

    if (style === "percent") parts.push({ type: "percentSign", value: "%" });
    return parts;
  }

  format = (/** @type {number | bigint | string} */ value) => join(this.formatToParts(value));

  /** Returns the digits of a number that is not negative, without an exponent. */
  #round(/** @type {number} */ number) {
    const { maximumFractionDigits, maximumSignificantDigits } = this.options;
    const [mantissa, exponent] = number.toExponential().split("e");
    const precision = maximumSignificantDigits ?? Number(exponent) + 1 + maximumFractionDigits;
    if (precision < 0) return "0";

    // Rounding the decimal digits takes 1.005 to 1.01, whereas `toFixed` sees 1.00499...
    const digits = mantissa.replace(".", "").padEnd(precision + 1, "0");
    const kept = String(BigInt(digits.slice(0, precision)) + (digits[precision] >= "5" ? 1n : 0n));
    const decimals = precision - Number(exponent) - 1;
    if (decimals <= 0) return kept + "0".repeat(-decimals);
    const padded = kept.padStart(decimals + 1, "0");
    return `${padded.slice(0, -decimals)}.${padded.slice(-decimals)}`;
  }
}

const groupsOf = (/** @type {string} */ digits) => digits.split(/\B(?=(?:\d{3})+$)/);

class DateTimeFormat extends Service {
  #zone;

  constructor(/** @type {unknown} */ _locales, /** @type {Options} */ options = {}) {
    refuseOthers(options, FIXED_FOR_DATES);
    const zone = zoneOf(options.timeZone);
    super({ calendar: "gregory", numberingSystem: "latn", timeZone: zone.name }, options);
    this.#zone = zone;
  }

  /** @param {Date | number} time */
  formatToParts(time = Date.now()) {
    return dateParts(new Date(time), this.#zone, this.options);
  }

  format = (/** @type {Date | number | undefined} */ time) => join(this.formatToParts(time));
}

/** The standard lets the three oldest classes be called without `new`. */
const callable = (/** @type {typeof Service} */ Class) =>
  new Proxy(Class, { apply: (target, _this, values) => Reflect.construct(target, values) });

export const Intl = {
  Collator: callable(Collator),
  DateTimeFormat: callable(DateTimeFormat),
  NumberFormat: callable(NumberFormat),
  ListFormat,
  PluralRules,
  Segmenter,
};
