# mvn package && docker build --build-arg VERSION=1.0.0 -t registry.example.com/search:1.0.0 .
FROM eclipse-temurin:25-jre
COPY target/opentelemetry-javaagent.jar /app/
COPY target/lib /app/lib
COPY target/search.jar /app/lib/
ARG VERSION
ENV APP_VERSION=${VERSION:?}
USER 10001:10001
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=35", "-XX:+ExitOnOutOfMemoryError", "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED", "-cp", "/app/lib/*"]
CMD ["-Dconfig.resource=kubernetes.conf", "com.example.search.Search"]
