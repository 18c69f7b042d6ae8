@echo off
rem Runs a zab command. JAVA_HOME selects Java, and ZAB_JAVA_OPTS adds JVM options.
setlocal DisableDelayedExpansion

set "_ZAB_JAVA=java.exe"
if not defined JAVA_HOME goto check
set _ZAB_JAVA=%JAVA_HOME:"=%
set "_ZAB_JAVA=%_ZAB_JAVA%\bin\java.exe"

:check
rem A dry run only loads the main class, which fails before Java 25.
"%_ZAB_JAVA%" --dry-run -jar "%~dp0..\lib\zab-server.jar" >nul 2>&1
if not errorlevel 1 goto run
echo zab needs Java 25 or newer, but "%_ZAB_JAVA%" is missing or cannot load zab. Install it, and set JAVA_HOME to its directory. 1>&2
exit /b 1

:run
set "_ZAB_DEFAULTS=-XX:TieredStopAtLevel=1 -Djava.locale.providers=SPI -Dio.zab.launcher=true"
for %%c in (node start zookeeper) do if "%~1"=="%%c" set "_ZAB_DEFAULTS=-XX:+ExitOnOutOfMemoryError"
"%_ZAB_JAVA%" %_ZAB_DEFAULTS% %ZAB_JAVA_OPTS% -jar "%~dp0..\lib\zab-server.jar" %*
exit /b %ERRORLEVEL%
