<?xml version="1.0" encoding="UTF-8"?>
<!-- Runs Checkstyle with Google's rules on the folder given with -Dsources: mvn checkstyle:check -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>payhub.test</groupId>
  <artifactId>checkstyle</artifactId>
  <version>1</version>
  <build>
    <directory>${sources}/target/checkstyle</directory>
    <plugins>
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>3.6.0</version>
        <configuration>
          <configLocation>google_checks.xml</configLocation>
          <violationSeverity>warning</violationSeverity>
          <inputEncoding>UTF-8</inputEncoding>
          <sourceDirectories>
            <sourceDirectory>${sources}</sourceDirectory>
          </sourceDirectories>
        </configuration>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>14.6.0</version>
          </dependency>
        </dependencies>
      </plugin>
    </plugins>
  </build>
</project>
