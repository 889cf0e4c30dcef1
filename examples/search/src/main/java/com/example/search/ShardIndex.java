package com.example.search;

import com.example.search.Documents.Change;
import com.example.search.Replica.Hit;
import com.example.search.Replica.Hits;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.StoredFields;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.SearcherManager;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.QueryBuilder;

/** A Lucene index of one shard, in memory. Thread-safe. The mesh closes it. */
final class ShardIndex implements AutoCloseable {
  private final Documents documents;
  private final int shard;
  private final Analyzer analyzer = new StandardAnalyzer();
  private final IndexWriter writer;
  private final SearcherManager searchers;
  private long version; // of the latest change that is indexed

  private ShardIndex(Documents documents, int shard) throws IOException {
    this.documents = documents;
    this.shard = shard;
    this.writer = new IndexWriter(new ByteBuffersDirectory(), new IndexWriterConfig(analyzer));
    this.searchers = new SearcherManager(writer, null);
  }

  /** Indexes all documents of a shard. */
  static ShardIndex load(Documents documents, int shard) throws IOException {
    ShardIndex index = new ShardIndex(documents, shard);
    try {
      index.catchUp();
      return index;
    } catch (RuntimeException e) {
      index.close();
      throw e;
    }
  }

  /** Indexes the changes since the last call. Searches go on meanwhile. */
  synchronized void catchUp() {
    try {
      List<Change> changes;
      while (!(changes = documents.changes(shard, version)).isEmpty()) {
        for (Change change : changes) {
          writer.updateDocument(
              new Term("id", change.id()),
              List.of(
                  new StringField("id", change.id(), Field.Store.YES),
                  new TextField("text", change.text(), Field.Store.NO)));
          version = change.version();
        }
      }
      searchers.maybeRefreshBlocking();
    } catch (IOException | SQLException e) {
      throw new IllegalStateException("shard " + shard + " can't read its changes: " + e, e);
    }
  }

  Hits search(String words, int limit) throws IOException {
    Query query =
        new QueryBuilder(analyzer).createBooleanQuery("text", words, BooleanClause.Occur.MUST);
    if (query == null) { // there is only punctuation
      return new Hits(0, List.of());
    }
    IndexSearcher searcher = searchers.acquire();
    try {
      List<Hit> best = new ArrayList<>();
      StoredFields fields = searcher.storedFields();
      for (ScoreDoc hit : searcher.search(query, limit).scoreDocs) {
        best.add(new Hit(fields.document(hit.doc).get("id"), hit.score));
      }
      return new Hits(searcher.count(query), best);
    } finally {
      searchers.release(searcher);
    }
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(searchers, writer::rollback, analyzer);
  }
}
