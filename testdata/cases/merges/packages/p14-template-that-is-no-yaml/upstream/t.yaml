{{ if x }}
a: 2
{{ end }}
b: 1
