"""Schemas of one field, each with values that an API server accepts and values that it refuses."""

_STRINGS = "type: array, items: {type: string}"
_NAMED = (
    "type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name, protocol], "
    "items: {type: object, required: [name], properties: "
    "{name: {type: string}, protocol: {type: string, default: TCP}, port: {type: integer}}}"
)
_KEEP = "x-kubernetes-preserve-unknown-fields: true"
_EITHER = "x-kubernetes-int-or-string: true"
_AB = "type: object, properties: {a: {type: integer}, b: {type: integer}}"

_TABLE = [
    ("type: integer", ["1", "1.0", "1e3", "0x10", "null"], ["1.5", "'1'", "true", "[]"]),
    ("type: number", ["1", "1.5"], ["'1.5'"]),
    ("type: boolean", ["true", "yes", "off"], ["'true'", "1"]),
    ("type: string", ["a", "'1'", "2024-01-01"], ["1", "on", "{}"]),
    (_EITHER, ["1", "1.0", "50%"], ["0.5", "true", "{}"]),
    (f"{_EITHER}, anyOf: [{{type: integer}}, {{type: string}}]", ["1.0", "500m"], ["0.5"]),
    ("type: number, multipleOf: 0.1", ["0.3", "0.7"], ["0.35"]),
    ("type: integer, multipleOf: 5", ["10", "0"], ["7"]),
    ("type: integer, minimum: 1, maximum: 3, exclusiveMaximum: true", ["1", "2"], ["0", "3"]),
    ("type: integer, enum: [1, 2]", ["1", "2.0"], ["3"]),
    ("type: string, minLength: 2, maxLength: 2", ["äö"], ["a", "abc"]),
    ("type: string, pattern: '^[a-z]+$'", ["abc"], ['"abc\\n"', "A"]),
    ("type: string, pattern: '^(?i)(abort|warn)?$'", ["WARN", "''"], ["other"]),
    ("type: string, pattern: '^\\d+$'", ["'12'"], ["'١٢'"]),
    ("type: string, nullable: true", ["null"], ["1"]),
    (_STRINGS, ["[a, a]", "[]"], ["[a, null]", "[1]", "a"]),
    ("type: array, items: {type: string, nullable: true}", ["[a, null]"], []),
    ("type: array, items: {type: string, default: a}", ["[null]"], []),
    (f"type: array, items: {{{_KEEP}}}", ["[null, 1, {a: 1}]"], []),
    (f"type: array, items: {{{_EITHER}}}", ["[1, a]"], ["[null]"]),
    (f"{_STRINGS}, minItems: 1, maxItems: 2", ["[a]"], ["[]", "[a, b, c]"]),
    (f"{_STRINGS}, x-kubernetes-list-type: set", ["[a, b]"], ["[a, a]"]),
    (f"{_STRINGS}, x-kubernetes-list-type: atomic", ["[a, a]"], []),
    (
        _NAMED,
        ["[{name: a}, {name: b}]", "[{name: a}, {name: a, protocol: UDP}]"],
        ["[{name: a}, {name: a, port: 1}]", "[{name: a}, {name: a, protocol: TCP}]", "[{}]"],
    ),
    (f"type: array, {_KEEP}, items: {{type: object}}", ["[{a: 1}]"], ["[1]"]),
    ("type: array, items: {type: object}", ["[{}]"], ["[{a: 1}]"]),
    (f"type: object, {_KEEP}, properties: {{a: {{type: object}}}}", ["{b: 1}"], ["{a: {c: 1}}"]),
    (f"type: object, {_KEEP}, required: [a]", ["{a: null}"], ["{}"]),
    ("type: object, additionalProperties: {type: string}", ["{a: b}", "{a: null}"], ["{a: 1}"]),
    ("type: object, additionalProperties: true", ["{a: 1}"], []),
    (f"{_AB}, minProperties: 1, maxProperties: 1", ["{a: 1}"], ["{}", "{a: 1, b: 1}"]),
    (f"{_AB}, oneOf: [{{required: [a]}}, {{required: [b]}}]", ["{a: 1}"], ["{}", "{a: 1, b: 1}"]),
    (f"{_AB}, not: {{required: [a, b]}}", ["{a: 1}"], ["{a: 1, b: 1}"]),
    (
        f"type: object, {_KEEP}, x-kubernetes-embedded-resource: true",
        ["{apiVersion: v1, kind: Pod, spec: {}}"],
        ["{spec: {}}"],
    ),
]

FIELD_SCHEMAS = "{" + ", ".join(f"f{n}: {{{row[0]}}}" for n, row in enumerate(_TABLE)) + "}"
"""The `properties` of a spec with all these fields."""


def field_cases():
    """Yield a spec with one field, that field's schema, and whether the server refuses it."""
    for number, (schema, accepted, refused) in enumerate(_TABLE):
        for value in (*accepted, *refused):
            yield f"{{f{number}: {value}}}", f"{{f{number}: {{{schema}}}}}", value in refused
