package io.rankmesh.values;

import static java.lang.String.CASE_INSENSITIVE_ORDER;

import io.rankmesh.actor.MeshSerializable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.*;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.*;
import java.nio.*;
import java.nio.charset.*;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates values for declared types, of all the classes that these types can hold. */
final class RandomValues {
  static class Price {
    int cents = 100;
  }

  static class Discount extends Price {
    int off = 30;
  }

  enum Size {
    SMALL,
    MEDIUM {},
    LARGE
  }

  sealed interface Figure {}

  record Dot() implements Figure {}

  record Group(Set<Figure> parts, Map<String, Price> prices) implements Figure {}

  /** A message with a field for each declared type. A sample fills one of them. */
  static final class Sample implements MeshSerializable {
    String ofString;
    CharSequence ofCharSequence;
    Character ofCharacter;
    Byte ofByte;
    Long ofLong;
    Float ofFloat;
    Double ofDouble;
    BigDecimal ofBigDecimal;
    BigInteger ofBigInteger;
    UUID ofUUID;
    Instant ofInstant;
    Duration ofDuration;
    Period ofPeriod;
    LocalDate ofLocalDate;
    LocalTime ofLocalTime;
    LocalDateTime ofLocalDateTime;
    OffsetTime ofOffsetTime;
    OffsetDateTime ofOffsetDateTime;
    ZonedDateTime ofZonedDateTime;
    ZoneId ofZoneId;
    ZoneOffset ofZoneOffset;
    Year ofYear;
    YearMonth ofYearMonth;
    MonthDay ofMonthDay;
    Month ofMonth;
    DayOfWeek ofDayOfWeek;
    Date ofDate;
    java.sql.Timestamp ofSqlTimestamp;
    java.sql.Date ofSqlDate;
    java.sql.Time ofSqlTime;
    Calendar ofCalendar;
    TimeZone ofTimeZone;
    Locale ofLocale;
    Currency ofCurrency;
    Charset ofCharset;
    URI ofURI;
    URL ofURL;
    InetAddress ofInetAddress;
    InetSocketAddress ofInetSocketAddress;
    Pattern ofPattern;
    File ofFile;
    Path ofPath;
    Class<?> ofClass;
    StringBuilder ofStringBuilder;
    StringBuffer ofStringBuffer;
    AtomicLong ofAtomicLong;
    AtomicInteger ofAtomicInteger;
    AtomicBoolean ofAtomicBoolean;
    ByteBuffer ofByteBuffer;

    Size ofSize;
    Price ofPrice;
    Figure ofFigure;
    Sample ofSample;
    Price[] ofPrices;
    String[][] ofStringss;
    Map<Character, Long> byCharacter;
    Map<Byte, Long> byByte;
    Map<Long, Long> byLong;
    Map<Float, Long> byFloat;
    Map<Double, Long> byDouble;
    Map<BigDecimal, Long> byBigDecimal;
    Map<BigInteger, Long> byBigInteger;
    Map<UUID, Long> byUUID;
    Map<Instant, Long> byInstant;
    Map<Duration, Long> byDuration;
    Map<Period, Long> byPeriod;
    Map<LocalDate, Long> byLocalDate;
    Map<LocalTime, Long> byLocalTime;
    Map<LocalDateTime, Long> byLocalDateTime;
    Map<OffsetDateTime, Long> byOffsetDateTime;
    Map<ZonedDateTime, Long> byZonedDateTime;
    Map<ZoneId, Long> byZoneId;
    Map<Year, Long> byYear;
    Map<YearMonth, Long> byYearMonth;
    Map<MonthDay, Long> byMonthDay;
    Map<Date, Long> byDate;
    Map<Calendar, Long> byCalendar;
    Map<Locale, Long> byLocale;
    Map<Currency, Long> byCurrency;
    Map<URI, Long> byURI;
    Map<File, Long> byFile;
    Map<Class<?>, Long> byClass;
    Map<CharSequence, Long> byCharSequence;
    Iterable<String> iterable;
    Iterable<Price> iterableOfPrices;
    Collection<String> collection;
    Collection<Size> sizes;
    SequencedCollection<Long> sequence;
    List<String> list;
    List<Sample> samples;
    List<Price> prices;
    List<Figure> figures;
    List<Optional<Price>> optionalPrices;
    List<OptionalDouble> optionalDoubles;
    List<OptionalLong> optionalLongs;
    List<Optional<Optional<String>>> nestedOptionals;
    List<AtomicReference<Price>> references;
    List<Map.Entry<String, Price>> entries;
    Set<String> set;
    Set<Size> setOfSizes;
    Set<Figure> setOfFigures;
    HashSet<String> hashSet;
    SortedSet<String> sortedSet;
    TreeSet<Long> treeSet;
    ConcurrentSkipListSet<String> skipListSet;
    EnumSet<Size> enumSet;
    Queue<Long> queue;
    Deque<String> deque;
    PriorityQueue<Long> priorityQueue;
    LinkedBlockingQueue<Long> blockingQueue;
    Map<String, Long> map;
    Map<Size, Sample> bySize;
    Map<String, Collection<Set<String>>> nested;
    HashMap<String, String> hashMap;
    LinkedHashMap<Long, String> linkedMap;
    SortedMap<String, Queue<Long>> sortedMap;
    NavigableMap<Long, ByteBuffer> navigableMap;
    ConcurrentMap<String, Long> concurrentMap;
    EnumMap<Size, String> enumMap;
  }

  static final List<Field> FIELDS =
      Stream.of(Sample.class.getDeclaredFields()).filter(field -> !field.isSynthetic()).toList();

  private final Random random;

  RandomValues(long seed) {
    this.random = new Random(seed);
  }

  Sample sample(Field field, int depth) {
    Sample sample = new Sample();
    try {
      field.set(sample, of(field.getGenericType(), depth));
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
    return sample;
  }

  static Class<?> raw(Type type) {
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  static Type argument(Type type, int index) {
    return ((ParameterizedType) type).getActualTypeArguments()[index];
  }

  Object of(Type type, int depth) {
    Class<?> raw = raw(type);
    if (raw == Sample.class) {
      return depth == 0 ? new Sample() : sample(pick(FIELDS), depth - 1);
    } else if (raw == Figure.class) {
      return depth == 0 || random.nextBoolean() ? new Dot() : group(depth - 1);
    } else if (raw.isArray()) {
      Object array = Array.newInstance(raw.getComponentType(), random.nextInt(3));
      for (int i = 0; i < Array.getLength(array); i++) {
        Array.set(array, i, orNull(raw.getComponentType(), depth));
      }
      return array;
    } else if (raw == Optional.class) {
      return random.nextInt(3) == 0 ? Optional.empty() : Optional.of(of(argument(type, 0), depth));
    } else if (raw == AtomicReference.class) {
      return new AtomicReference<>(orNull(argument(type, 0), depth));
    } else if (raw == Map.Entry.class) {
      return new AbstractMap.SimpleEntry<>(
          of(argument(type, 0), depth), orNull(argument(type, 1), depth));
    } else if (Map.class.isAssignableFrom(raw)) {
      return fitting(raw, () -> map(argument(type, 0), argument(type, 1), depth));
    } else if (Iterable.class.isAssignableFrom(raw) && type instanceof ParameterizedType) {
      return fitting(raw, () -> collection(argument(type, 0), depth));
    }
    return pick(leaves().filter(raw::isInstance).toList());
  }

  @SuppressWarnings("unchecked")
  private Group group(int depth) {
    RecordComponent[] parts = Group.class.getRecordComponents();
    return new Group(
        (Set<Figure>) of(parts[0].getGenericType(), depth),
        (Map<String, Price>) of(parts[1].getGenericType(), depth));
  }

  private Object orNull(Type type, int depth) {
    return random.nextInt(12) == 0 ? null : of(type, depth);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Draws until a collection has the declared type, and takes its elements. */
  private static Object fitting(Class<?> declared, Supplier<Object> draw) {
    while (true) {
      try {
        Object drawn = draw.get();
        if (declared.isInstance(drawn)) {
          return drawn;
        }
      } catch (ClassCastException | NullPointerException e) {
        // This collection takes no nulls, or only comparable elements.
      }
    }
  }

  @SuppressWarnings("unchecked")
  private Comparator<Object> order() {
    return (Comparator<Object>)
        pick(
            Arrays.<Comparator<?>>asList(
                null,
                Comparator.<String>naturalOrder(),
                Comparator.<String>reverseOrder(),
                CASE_INSENSITIVE_ORDER,
                CASE_INSENSITIVE_ORDER.reversed(),
                Comparator.comparing(each -> each.toString().length())));
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private Object collection(Type element, int depth) {
    Collection<Object> made =
        switch (random.nextInt(17)) {
          case 0 -> new LinkedList<>();
          case 1 -> new ArrayDeque<>();
          case 2 -> new HashSet<>(1 << random.nextInt(8));
          case 3 -> new LinkedHashSet<>();
          case 4, 5 -> new TreeSet<>(order());
          case 6 -> new ConcurrentSkipListSet<>(order());
          case 7 -> new PriorityQueue<>(order());
          case 8 -> new PriorityBlockingQueue<>(1, order());
          case 9 -> new LinkedBlockingQueue<>(random.nextBoolean() ? 5 : Integer.MAX_VALUE);
          case 10 -> Collections.newSetFromMap(emptyMap(element));
          case 11 -> EnumSet.noneOf((Class) raw(element));
          case 12 -> Collections.asLifoQueue(new ArrayDeque<>());
          case 13 -> new CopyOnWriteArraySet<>();
          default -> new ArrayList<>();
        };
    for (int i = random.nextInt(5); i > 0; i--) {
      made.add(orNull(element, depth));
    }
    return switch (random.nextInt(16)) {
      case 0 -> Collections.unmodifiableCollection(made);
      case 1 -> Collections.unmodifiableSet((Set<?>) made);
      case 2 -> Collections.synchronizedSet((Set<?>) made);
      case 3 -> Collections.unmodifiableSortedSet((SortedSet<?>) made);
      case 4 -> ((SequencedCollection<?>) made).reversed();
      case 5 -> Set.copyOf(made);
      case 6 -> List.copyOf(made);
      case 7 -> ((Map<?, ?>) map(element, Long.class, depth)).keySet();
      case 8 -> ((Map<?, ?>) map(Long.class, element, depth)).values();
      default -> made;
    };
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private <V> Map<Object, V> emptyMap(Type key) {
    return switch (random.nextInt(12)) {
      case 0 -> new LinkedHashMap<>();
      case 1 -> new LinkedHashMap<>(4, 1, /* accessOrder= */ true);
      case 2, 3 -> new TreeMap<>(order());
      case 4 -> new ConcurrentSkipListMap<>(order());
      case 5 -> new ConcurrentHashMap<>();
      case 6 -> new IdentityHashMap<>();
      case 7 -> new EnumMap(raw(key).asSubclass(Enum.class));
      case 8 ->
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Object, V> eldest) {
              return size() > 2;
            }
          };
      default -> new HashMap<>(1 << random.nextInt(8));
    };
  }

  private Object map(Type key, Type value, int depth) {
    Map<Object, Object> made = emptyMap(key);
    for (int i = random.nextInt(4); i > 0; i--) {
      made.put(orNull(key, depth), orNull(value, depth));
    }
    return switch (random.nextInt(10)) {
      case 0 -> Collections.unmodifiableMap(made);
      case 1 -> Collections.synchronizedMap(made);
      case 2 -> ((SequencedMap<?, ?>) made).reversed();
      case 3 -> Map.copyOf(made);
      default -> made;
    };
  }

  /** Values that nobody modifies, with the edge cases of each class. */
  private static final List<Object> CONSTANTS = constants();

  private Stream<Object> leaves() {
    ByteBuffer buffer =
        (random.nextInt(50) == 0 ? ByteBuffer.allocateDirect(8) : ByteBuffer.allocate(8))
            .putLong(random.nextLong())
            .limit(4 + random.nextInt(5))
            .position(random.nextInt(2))
            .order(random.nextBoolean() ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    return Stream.concat(
        CONSTANTS.stream(),
        Stream.of(
            buffer,
            random.nextLong(),
            random.nextDouble(),
            random.nextFloat(),
            BigDecimal.valueOf(random.nextLong(), random.nextInt(-30, 30)),
            Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000)),
            Duration.ofNanos(random.nextLong()),
            new Price(),
            new Price(),
            new Price(),
            random.nextBoolean() ? new Discount() : new Price() {}));
  }

  private static List<Object> constants() {
    ZonedDateTime overlap =
        ZonedDateTime.parse("2026-10-25T02:30:00.000000001+02:00[Europe/Paris]");
    Calendar utc = new GregorianCalendar(TimeZone.getTimeZone("UTC"));
    utc.setTimeInMillis(1234);
    try {
      return Stream.of(
              List.of("", "a", "A", "b", "Host", " c ", "null", "\u0000", "\ud83d\ude00", "\ud83d"),
              List.of('x', ' ', '\u0000', '\udc00', (byte) -128, 1L, 5L, 9L, Long.MIN_VALUE),
              List.of(-0f, Float.NaN, Float.MIN_VALUE, -0.0, Double.NaN, Double.NEGATIVE_INFINITY),
              List.of(new BigDecimal("1.50"), new BigDecimal("0.00"), new BigDecimal("-1E+99999")),
              List.of(new BigDecimal("-" + "7".repeat(1200) + ".10"), BigInteger.ONE.negate()),
              List.of(BigInteger.TEN.pow(1200).negate(), new UUID(-1, 1)),
              List.of(Instant.MIN, Instant.MAX, Duration.ofNanos(-1), Period.of(1, -14, 40)),
              List.of(Duration.ofSeconds(Long.MIN_VALUE), Duration.ofSeconds(Long.MAX_VALUE, 1)),
              List.of(LocalDate.MIN, LocalDate.MAX, LocalTime.MAX, LocalTime.MIDNIGHT, Period.ZERO),
              List.of(LocalDateTime.MIN, LocalDateTime.MAX, OffsetTime.MIN, OffsetTime.MAX),
              List.of(OffsetDateTime.MIN, OffsetDateTime.MAX, overlap.toOffsetDateTime()),
              List.of(overlap, overlap.withLaterOffsetAtOverlap(), overlap.minusYears(200)),
              List.of(overlap.withZoneSameInstant(ZoneId.of("UTC")), ZoneId.of("GMT+01:00")),
              List.of(overlap.withFixedOffsetZone(), ZoneOffset.ofTotalSeconds(1), ZoneOffset.UTC),
              List.of(Year.of(2026), Year.of(-5), Year.of(12345), MonthDay.of(2, 29)),
              List.of(YearMonth.of(2026, 1), YearMonth.of(12345, 1), Month.MAY, DayOfWeek.SUNDAY),
              List.of(new Date(1234), new Date(Long.MIN_VALUE), new Date(-99_999_999_999_999L)),
              List.of(new java.sql.Timestamp(1234), java.sql.Timestamp.from(overlap.toInstant())),
              List.of(java.sql.Date.valueOf("2026-01-02"), new java.sql.Date(1234)),
              List.of(java.sql.Time.valueOf("03:04:05"), new java.sql.Time(1234)),
              List.of(utc, GregorianCalendar.from(overlap), TimeZone.getTimeZone("Asia/Tokyo")),
              List.of(new SimpleTimeZone(1000, "mine"), Currency.getInstance("EUR")),
              List.of(Locale.ROOT, Locale.UK, Locale.forLanguageTag("zh-Hant-TW-u-nu-thai")),
              List.of(Locale.forLanguageTag("sr-Latn"), Locale.of("", "DE"), Locale.of("a_b")),
              List.of(StandardCharsets.UTF_16LE, URI.create(""), URI.create("a://b/../c%20d?e#f")),
              List.of(URI.create("file:/a%20b#c").toURL(), InetAddress.ofLiteral("127.0.0.1")),
              List.of(InetAddress.getLoopbackAddress(), InetAddress.ofLiteral("::1")),
              List.of(
                  Inet6Address.getByAddress(null, InetAddress.ofLiteral("::1").getAddress(), 7)),
              List.of(InetSocketAddress.createUnresolved("localhost", 1)),
              List.of(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 1)),
              List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)),
              List.of(Pattern.compile(""), Pattern.compile(" c "), Pattern.compile("h(?i)OST")),
              List.of(Pattern.compile("(?i)host"), Pattern.compile("(?i) c ", Pattern.COMMENTS)),
              List.of(Pattern.compile("a", Pattern.CASE_INSENSITIVE)),
              List.of(Pattern.compile("h(?-i)ost", Pattern.CASE_INSENSITIVE)),
              List.of(new File("/a/../b"), new File("relative"), new File("/a "), Path.of("/a b")),
              List.of(String.class, int[].class, Sample.class, Thread.class, int.class),
              List.of(new StringBuilder(" a "), new StringBuilder(), new StringBuffer(" ")),
              List.of(new AtomicLong(1L << 40), new AtomicInteger(-1), new AtomicBoolean(true)),
              List.of(
                  OptionalDouble.empty(), OptionalDouble.of(Double.NaN), OptionalDouble.of(-0.0)),
              List.of(OptionalLong.empty(), OptionalLong.of(Long.MIN_VALUE)),
              List.of(Size.values()))
          .<Object>flatMap(List::stream)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
