declare module 'promise-polyfill';

/** The origins of each line of the bundle, by their first column. append-places.mjs defines it. */
declare function apexPlaces(): Record<
  number,
  Array<{ from: number; file: string; line: number; column: number }>
>;
