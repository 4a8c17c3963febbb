/** The tool `tests/guests/sink` in JavaScript, as far as it counts what it is told. */
import desk from 'apex:tool/desk@1.6.0';

const INFO = 2;

/** What has been counted since this instance began. */
const counts = { entries: 0, batches: 0, edited: 0, saved: 0, reset: 0, other: 0 };

export const lifecycle = {
  start() {
    return { follow: ['buffer:*'], history: false };
  },
  stop() {},
};

export const follower = {
  apply(batch) {
    counts.batches += 1;
    for (const { event } of batch) {
      counts.entries += 1;
      counts[event.tag in counts ? event.tag : 'other'] += 1;
      // As sink does, to see whether an edit asks for proposals. This tool makes none.
      if (event.tag === 'edited') desk.setting('tool.sink.propose');
    }
  },
};

export const outcomes = {
  decided() {},
};

export const commands = {
  listCommands() {
    return [{ name: 'SinkReport', summary: 'says what the sink tool has counted' }];
  },

  run() {
    const words = Object.entries(counts).map(([name, count]) => `${name}=${count}`);
    desk.notify(INFO, `sink: ${words.join(' ')}`);
    return true;
  },
};
