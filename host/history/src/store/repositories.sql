-- A state of git, which snapshots share while it does not change.
CREATE TABLE repositories (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    hash BLOB NOT NULL UNIQUE,
    state BLOB NOT NULL
);

-- Null if the project had no repository that could be read.
ALTER TABLE snapshots ADD COLUMN repository INTEGER;
-- The newest operation at that time, which places the operations that have no snapshots.
ALTER TABLE snapshots ADD COLUMN last_operation INTEGER;

-- The files that have lost a private or excluded name, with that name.
CREATE TABLE origins (path TEXT NOT NULL, origin TEXT NOT NULL);
