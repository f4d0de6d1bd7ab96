<?xml version="1.0" encoding="UTF-8"?>
<!-- Copies the manual from ${from} to ${to}, for the tarball. A link to a file that only the source has becomes text with its path. -->
<project default="manual">
  <!-- The link targets that assembly.xml packs. .ci/distribution finds any link that is left dead. -->
  <property name="packed" value="conf|jvm\.options|deploy/(?:chart|kvorum|nginx|alerts\.yml|dashboard|make-certificates)"/>
  <property name="text" value="\[([^\[\]]*)\]"/>
  <property name="path" value="(?!\.\./)([^)#]+)[^)]*"/>

  <macrodef name="relink">
    <attribute name="pages"/>
    <attribute name="src" description="the relative path from these pages to the folder src"/>
    <sequential>
      <copy todir="${to}" encoding="UTF-8">
        <fileset dir="${from}" includes="@{pages}"/>
        <filterchain>
          <tokenfilter>
            <filetokenizer/>
            <replacestring from="(@{src}/../deploy/jvm.options" to="(@{src}/../jvm.options"/>
            <replaceregex flags="g" pattern="${text}\(\Q@{src}/../\E(?!${packed})${path}\)" replace="\1 (`\2` in the source)"/>
            <replacestring from="(@{src}/main/distribution/" to="(@{src}/../"/>
            <replaceregex flags="g" pattern="${text}\(\Q@{src}/\E${path}\)" replace="\1 (`src/\2` in the source)"/>
          </tokenfilter>
        </filterchain>
      </copy>
    </sequential>
  </macrodef>

  <target name="manual">
    <delete dir="${to}"/>
    <copy todir="${to}">
      <fileset dir="${from}" excludes="**/*.md"/>
    </copy>
    <relink pages="*.md" src=".."/>
    <relink pages="*/*.md" src="../.."/>
  </target>
</project>
