<!-- Replaces the default logging under "zkServer.sh start", which sets the variables. -->
<configuration>
  <property name="LINE" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} %msg%n"/>
  <appender name="MAIN" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${ZOO_LOG_DIR}/${ZOO_LOG_NAME}.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${ZOO_LOG_DIR}/${ZOO_LOG_NAME}.log.%i</fileNamePattern>
      <maxIndex>10</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>50MB</maxFileSize>
    </triggeringPolicy>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>${LINE}</pattern>
    </encoder>
  </appender>
  <appender name="AUDIT" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${ZOO_LOG_DIR}/zookeeper_audit.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${ZOO_LOG_DIR}/zookeeper_audit.log.%i</fileNamePattern>
      <maxIndex>10</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>50MB</maxFileSize>
    </triggeringPolicy>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>${LINE}</pattern>
    </encoder>
  </appender>
  <logger name="org.eclipse.jetty.util.HostPort" level="ERROR"/>
  <logger name="org.eclipse.jetty.http.HttpParser" level="ERROR"/>
  <logger name="io.zab.audit" level="INFO" additivity="false">
    <appender-ref ref="AUDIT"/>
  </logger>
  <root level="WARN">
    <appender-ref ref="MAIN"/>
  </root>
</configuration>
