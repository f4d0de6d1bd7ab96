{{/* A quantity of Kubernetes, such as 500m or 1Gi, as a plain number. */}}
{{- define "kvorum.quantity" -}}
{{- $factors := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18
      "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- mulf (toString . | trimSuffix $unit) (get $factors $unit) -}}
{{- end }}

{{/*
A container's resources. Takes a list of the value's name, the value, and the chart's default requests. A default request follows a
lower limit, because Kubernetes refuses a request above its limit.
*/}}
{{- define "kvorum.resources" -}}
{{- $path := index . 0 -}}
{{- $resources := index . 1 | default dict | deepCopy -}}
{{- $defaults := index . 2 -}}
{{- $requests := $resources.requests | default dict -}}
{{- range $kind, $limit := $resources.limits -}}
  {{- if not (kindIs "invalid" $limit) -}}
    {{- $most := include "kvorum.quantity" $limit | float64 -}}
    {{- $request := get $requests $kind | default 0 | toString -}}
    {{- if and (eq $kind "memory") (lt $most 0x1p26) -}}
      {{- fail (printf "%s.limits.memory is %v, too little for a JVM to start. Use a value like 512Mi or 2Gi" $path $limit) -}}
    {{- else if gt (include "kvorum.quantity" $request | float64) $most -}}
      {{- if ne $request (get $defaults $kind) -}}
        {{- fail (printf "%s.requests.%s is %s, above the limit of %v. Raise %s.limits.%s too" $path $kind $request $limit $path $kind) -}}
      {{- end -}}
      {{- $_ := set $requests $kind $limit -}}
    {{- else if and (eq $kind "memory") (not (hasKey $requests $kind)) -}}
      {{- $_ := set $requests $kind $limit -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- set $resources "requests" $requests | toYaml -}}
{{- end }}

{{/*
A container's variables. Takes a list of them, of which the last of each name counts: server-side apply refuses a name that comes twice.

Older JDKs miss the memory limit on kernels without cgroup v1 (JDK-8349988), so the JVM is told. It reads JAVA_TOOL_OPTIONS before all
other flags, and the user's own follow the chart's in it, so the user's -XX:MaxRAM wins.
*/}}
{{- define "kvorum.env" -}}
{{- $options := "-XX:+IgnoreUnrecognizedVMOptions -XX:MaxRAM=$(CONTAINER_MEMORY_BYTES)" -}}
{{- $limit := dict "name" "CONTAINER_MEMORY_BYTES" "valueFrom" (dict "resourceFieldRef" (dict "resource" "limits.memory" "divisor" "1")) -}}
{{- $seen := dict -}}
{{- $variables := list -}}
{{- range prepend . $limit | reverse -}}
  {{- if not (hasKey $seen .name) -}}
    {{- $_ := set $seen .name true -}}
    {{- if ne .name "JAVA_TOOL_OPTIONS" -}}
      {{- $variables = prepend $variables . -}}
    {{- else if .valueFrom -}}
      {{- $variables = prepend $variables (dict "name" "EXTRA_JAVA_TOOL_OPTIONS" "valueFrom" .valueFrom) -}}
      {{- $options = print $options " $(EXTRA_JAVA_TOOL_OPTIONS)" -}}
    {{- else if .value -}}
      {{- $options = print $options " " .value -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- append $variables (dict "name" "JAVA_TOOL_OPTIONS" "value" $options) | toYaml -}}
{{- end }}
