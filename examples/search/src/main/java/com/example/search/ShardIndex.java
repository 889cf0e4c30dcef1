package com.example.search;

import com.example.search.Documents.Change;
import com.example.search.Replica.Hit;
import com.example.search.Replica.Hits;
import io.rankmesh.topology.Point;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexNotFoundException;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.QueryTimeout;
import org.apache.lucene.index.StoredFields;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.SearcherManager;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.Lock;
import org.apache.lucene.store.LockObtainFailedException;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.QueryBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Lucene index of one shard, in a directory. Each commit records how far it has read each log, so
 * the index catches up from there after a restart or a crash. Thread-safe. The mesh closes it.
 */
final class ShardIndex implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ShardIndex.class);

  /**
   * Raise this when a release indexes documents differently. Each node then rebuilds its indexes.
   */
  private static final int FORMAT = 1;

  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(10);

  private final Documents documents;
  private final Point shard;
  private final String identity;
  private final Analyzer analyzer = new StandardAnalyzer();
  private final IndexWriter writer;
  private final SearcherManager searchers;
  private final int[] logs;
  private final long[] versions; // of the latest change that was read from each of the logs
  private long committedAt = System.nanoTime();

  private ShardIndex(
      Documents documents, Point shard, String identity, Directory files, long[] versions)
      throws IOException {
    this.documents = documents;
    this.shard = shard;
    this.identity = identity;
    this.logs = Documents.logsOf(shard);
    this.versions = versions;
    this.writer = new IndexWriter(files, new IndexWriterConfig(analyzer));
    this.searchers = new SearcherManager(writer, null);
  }

  /** Opens the index of a shard, and brings it up to date. Builds it anew if it is unusable. */
  static ShardIndex load(Documents documents, Point shard, Path directory)
      throws IOException, SQLException {
    String identity = identity(shard, documents.origin());
    Optional<long[]> committed = committedVersions(directory, identity);
    if (committed.isEmpty()) {
      LOG.info("{} is built from scratch", directory);
      IOUtils.rm(directory);
    }
    long[] versions = committed.orElse(new long[Documents.logsOf(shard).length]);
    String before = join(versions);
    ShardIndex index =
        new ShardIndex(documents, shard, identity, FSDirectory.open(directory), versions);
    try {
      index.catchUp();
      index.commit();
      LOG.info("{} has caught up from version {} to {}", directory, before, join(versions));
      return index;
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(index::close); // removes the files that no commit has
      throw e;
    }
  }

  /** A shard that is not simply one log is named with the number of shards, as in "shard 1/6". */
  private static String identity(Point shard, String origin) {
    int shards = shard.shape().size();
    String name = shard.rank() + (shards == Documents.LOGS.size() ? "" : "/" + shards);
    return "shard %s of database %s in format %d".formatted(name, origin, FORMAT);
  }

  /**
   * Checks the files in a directory, and returns the versions of their last commit. Returns nothing
   * if they are missing, damaged, or belong to another index.
   */
  private static Optional<long[]> committedVersions(Path directory, String identity)
      throws IOException {
    try (Directory files = FSDirectory.open(directory);
        Lock lock = files.obtainLock(IndexWriter.WRITE_LOCK_NAME);
        DirectoryReader reader = DirectoryReader.open(files)) {
      lock.ensureValid();
      Map<String, String> commit = reader.getIndexCommit().getUserData();
      if (!identity.equals(commit.get("identity"))) {
        LOG.warn("{} has {}, and not {}", directory, commit.get("identity"), identity);
        return Optional.empty();
      }
      for (LeafReaderContext segment : reader.leaves()) {
        segment.reader().checkIntegrity();
      }
      return Optional.of(
          Arrays.stream(commit.get("version").split(",")).mapToLong(Long::parseLong).toArray());
    } catch (IndexNotFoundException e) {
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      if (Thread.currentThread().isInterrupted() || e instanceof LockObtainFailedException) {
        throw e; // the load is cancelled, or another process uses the files
      }
      LOG.warn("{} is damaged: {}", directory, e.toString());
      return Optional.empty();
    }
  }

  private static String join(long[] versions) {
    return Arrays.stream(versions).mapToObj(Long::toString).collect(Collectors.joining(","));
  }

  /** Throws if Lucene has closed the index after a fatal error, such as a full disk. */
  void checkOpen() {
    if (!writer.isOpen()) {
      throw new IllegalStateException(
          "shard " + shard.rank() + " is closed", writer.getTragicException());
    }
  }

  /** Indexes the changes since the last call. Searches go on meanwhile. */
  synchronized void catchUp() {
    try {
      for (int i = 0; i < logs.length; i++) {
        readLog(i);
      }
      searchers.maybeRefreshBlocking();
    } catch (IOException | SQLException e) {
      throw new IllegalStateException(
          "shard " + shard.rank() + " can't index its changes: " + e, e);
    }
  }

  private void readLog(int i) throws IOException, SQLException {
    List<Change> changes;
    do {
      changes = documents.changes(logs[i], versions[i]);
      for (Change change : changes) {
        if (shard.shape().rankOfKey(change.id()) == shard.rank()) {
          writer.updateDocument(
              new Term("id", change.id()),
              List.of(
                  new StringField("id", change.id(), Field.Store.YES),
                  new TextField("text", change.text(), Field.Store.NO)));
        }
        versions[i] = change.version();
      }
      if (System.nanoTime() - committedAt > COMMIT_INTERVAL.toNanos()) {
        commit();
      }
    } while (!changes.isEmpty());
  }

  private synchronized void commit() throws IOException {
    if (writer.hasUncommittedChanges()) {
      writer.setLiveCommitData(Map.of("identity", identity, "version", join(versions)).entrySet());
      writer.commit();
    }
    committedAt = System.nanoTime();
  }

  /** Returns nothing if there is only punctuation. */
  private Optional<Query> parse(String words) {
    return Optional.ofNullable(
        new QueryBuilder(analyzer).createBooleanQuery("text", words, BooleanClause.Occur.MUST));
  }

  /** Throws if the timeout ends the search early, because its hits would be incomplete. */
  Hits search(String words, int limit, QueryTimeout timeout) throws IOException {
    Optional<Query> query = parse(words);
    if (query.isEmpty()) {
      return new Hits(0, List.of());
    }
    IndexSearcher shared = searchers.acquire();
    try {
      IndexSearcher searcher = new IndexSearcher(shared.getIndexReader());
      searcher.setTimeout(timeout);
      List<Hit> best = new ArrayList<>();
      StoredFields fields = searcher.storedFields();
      for (ScoreDoc hit : searcher.search(query.get(), limit).scoreDocs) {
        best.add(new Hit(fields.document(hit.doc).get("id"), hit.score));
      }
      int total = searcher.count(query.get());
      if (searcher.timedOut()) {
        throw new InterruptedIOException("the search has no time left");
      }
      return new Hits(total, best);
    } finally {
      searchers.release(shared);
    }
  }

  /** Returns how the score of each of these documents comes about. */
  Map<String, String> explain(String words, List<String> ids) throws IOException {
    Query query = parse(words).orElseThrow();
    IndexSearcher searcher = searchers.acquire();
    try {
      Map<String, String> byId = new HashMap<>();
      for (String id : ids) {
        for (ScoreDoc found : searcher.search(new TermQuery(new Term("id", id)), 1).scoreDocs) {
          byId.put(id, searcher.explain(query, found.doc).toString());
        }
      }
      return byId;
    } finally {
      searchers.release(searcher);
    }
  }

  /** Discards the changes since the last commit, which the next load reads again. */
  @Override
  public void close() throws IOException {
    IOUtils.close(searchers, writer::rollback, writer.getDirectory(), analyzer);
  }
}
