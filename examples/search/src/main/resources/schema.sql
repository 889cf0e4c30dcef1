CREATE TABLE IF NOT EXISTS shards (shard INT PRIMARY KEY, version BIGINT NOT NULL);

INSERT INTO shards
  SELECT shard, 0 FROM (VALUES (0), (1), (2)) AS wanted (shard)
  WHERE shard NOT IN (SELECT shard FROM shards);

CREATE TABLE IF NOT EXISTS documents (
  id VARCHAR(500) PRIMARY KEY,
  body TEXT NOT NULL,
  shard INT NOT NULL,
  version BIGINT NOT NULL,
  UNIQUE (shard, version)
);
