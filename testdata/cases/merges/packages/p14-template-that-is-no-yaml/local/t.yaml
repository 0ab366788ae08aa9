{{ if x }}
a: 1
{{ end }}
b: 2
