<component name="ProjectRunConfigurationManager">
  <!-- IntelliJ would run the tests in src/modules/kvorum, but they read files relative to the repository's root. -->
  <configuration default="true" type="JUnit" factoryName="JUnit">
    <option name="TEST_OBJECT" value="class" />
    <option name="WORKING_DIRECTORY" value="$PROJECT_DIR$" />
    <method v="2">
      <option name="Make" enabled="true" />
    </method>
  </configuration>
</component>
