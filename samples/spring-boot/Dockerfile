# mvn package && docker build -t shop:1.0 .
FROM eclipse-temurin:25-jre
WORKDIR /app
COPY target/application.jar application.jar
# A class-data archive takes no classes from nested jars.
RUN java -Djarmode=tools -jar application.jar extract --destination service && rm application.jar
# The archive is built with the jars, so it always matches them, and a container only reads it.
RUN java -XX:ArchiveClassesAtExit=classes.jsa -Dspring.context.exit=onRefresh -jar service/application.jar
USER 1000:1000
ENTRYPOINT ["java", "-XX:SharedArchiveFile=classes.jsa", "-jar", "service/application.jar"]
