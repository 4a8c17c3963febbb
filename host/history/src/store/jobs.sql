-- The circumstances of an operation, such as whether it was interrupted.
ALTER TABLE operations ADD COLUMN details BLOB;
-- The work on many files that it has begun and not finished.
ALTER TABLE operations ADD COLUMN job BLOB;
