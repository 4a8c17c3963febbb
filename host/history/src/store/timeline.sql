-- The permissions that the file had when it was last seen.
ALTER TABLE files ADD COLUMN mode INTEGER;
-- Whether it has had a version that no snapshot made.
ALTER TABLE files ADD COLUMN is_watched INTEGER NOT NULL DEFAULT 0;
UPDATE files SET is_watched = 1 WHERE id IN (SELECT file FROM versions WHERE reason != 'snapshot');
CREATE INDEX watched_files ON files (path) WHERE is_watched;
-- It may name a snapshot that has expired.
ALTER TABLE marks ADD COLUMN snapshot INTEGER;

-- The entries of one directory, which snapshots share while it does not change.
CREATE TABLE trees (id INTEGER PRIMARY KEY AUTOINCREMENT, entries BLOB NOT NULL);

CREATE TABLE snapshots (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    root TEXT NOT NULL,
    time_ms INTEGER NOT NULL,
    snapshot BLOB NOT NULL
);

CREATE TABLE operations (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    root TEXT NOT NULL,
    time_ms INTEGER NOT NULL,
    -- Snapshots. An operation that changes no file has neither, and one that has not ended has one.
    before INTEGER,
    after INTEGER,
    operation BLOB NOT NULL,
    paths BLOB NOT NULL,
    note TEXT NOT NULL
);

-- The versions that only snapshots need.
CREATE TABLE backups (id INTEGER PRIMARY KEY);
INSERT INTO backups SELECT id FROM versions WHERE reason = 'snapshot';

-- A second copy of each version that others depend on, so that they survive damage to its page.
CREATE TABLE spares (id INTEGER PRIMARY KEY, base INTEGER, delta BLOB NOT NULL);

CREATE TRIGGER remove_version AFTER DELETE ON versions BEGIN
    DELETE FROM backups WHERE id = old.id;
    DELETE FROM spares WHERE id = old.id;
END;
