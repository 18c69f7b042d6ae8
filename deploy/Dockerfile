# Build the archive, and then: docker build -t zab:local -f deploy/Dockerfile zab-server/target
FROM eclipse-temurin:25-jre
ADD zab.tar.gz /opt/
RUN install -d -o 1000 -g 1000 /data /backups
ENV PATH=/opt/zab/bin:$PATH
RUN zab --archive-classes || true
ENV ZAB_JAVA_OPTS=-XX:MaxRAMPercentage=60
USER 1000:1000
WORKDIR /data
EXPOSE 7400 7500 8081
ENTRYPOINT ["zab"]
CMD ["start", "--log", "info"]
