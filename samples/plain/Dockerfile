# mvn package && docker build -t reports:1.0 .
FROM eclipse-temurin:25-jre
WORKDIR /app
COPY target/dependency dependency
COPY target/application.jar application.jar
# The class-data archive is built with the jars, so it always matches them, and a container only reads it.
RUN java -XX:ArchiveClassesAtExit=classes.jsa -cp application.jar example.plain.TrainingRun \
    training 1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403 && rm -r training
USER 1000:1000
ENTRYPOINT ["java", "-XX:SharedArchiveFile=classes.jsa", "-jar", "application.jar"]
