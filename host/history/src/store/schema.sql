CREATE TABLE files (
    id INTEGER PRIMARY KEY,
    path TEXT NOT NULL UNIQUE,
    inode INTEGER,
    is_private INTEGER NOT NULL DEFAULT 0
);
CREATE INDEX files_by_inode ON files (inode);

CREATE TABLE versions (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    file INTEGER NOT NULL,
    time_ms INTEGER NOT NULL,
    -- When these contents were last stored. Their age counts from here.
    seen_ms INTEGER NOT NULL,
    author TEXT NOT NULL,
    reason TEXT NOT NULL,
    -- 0 unsaved, 1 saved, 2 deleted, 3 elsewhere.
    kind INTEGER NOT NULL,
    is_new_file INTEGER NOT NULL,
    added INTEGER NOT NULL,
    removed INTEGER NOT NULL,
    len INTEGER NOT NULL,
    hash BLOB NOT NULL,
    encoding TEXT,
    -- The earlier version of the same file to which the delta applies, if any.
    base INTEGER,
    -- At least the number of bases.
    depth INTEGER NOT NULL,
    delta BLOB NOT NULL
);
CREATE INDEX versions_by_file ON versions (file);
CREATE INDEX versions_by_age ON versions (seen_ms);

CREATE TABLE marks (
    root TEXT NOT NULL,
    name TEXT NOT NULL,
    time_ms INTEGER NOT NULL,
    author TEXT NOT NULL,
    last_version INTEGER NOT NULL,
    UNIQUE (root, name)
);

-- The last journal item whose versions are stored.
CREATE TABLE progress (place INTEGER NOT NULL);
INSERT INTO progress VALUES (0);
