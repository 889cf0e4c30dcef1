-- The database's own shards, which Documents calls logs. An index may have any other number.
CREATE TABLE IF NOT EXISTS shards (shard INT PRIMARY KEY, version BIGINT NOT NULL);

INSERT INTO shards
  SELECT shard, 0 FROM (VALUES (0), (1), (2)) AS wanted (shard)
  WHERE shard NOT IN (SELECT shard FROM shards);

-- Identifies this database to the indexes on the nodes' disks. After you restore a backup, delete
-- the row and run this script again, so that they are built anew.
CREATE TABLE IF NOT EXISTS origin (id VARCHAR(36) PRIMARY KEY);

INSERT INTO origin SELECT RANDOM_UUID() WHERE NOT EXISTS (SELECT id FROM origin);

CREATE TABLE IF NOT EXISTS documents (
  id VARCHAR(500) PRIMARY KEY,
  body TEXT NOT NULL,
  shard INT NOT NULL,
  version BIGINT NOT NULL,
  UNIQUE (shard, version)
);
