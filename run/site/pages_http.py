"""run/site/pages_http.py -- the reference of the HTTP APIs, from their OpenAPI files.

Redoc and Swagger UI render in the browser. Their text would be neither in the
site's search nor readable in the repository, so this module writes Markdown.
"""

import json

import yaml

from page import REFERENCE, anchor, document, link_pages, outside_code, read, table

CONSTRAINTS = (
    "format",
    "pattern",
    "minimum",
    "maximum",
    "minLength",
    "maxLength",
    "minItems",
    "maxItems",
    "default",
)


def resolve(api, item):
    """Follow a reference like #/components/responses/Error."""
    if "$ref" not in item:
        return item
    _, _, kind, name = item["$ref"].split("/")
    return api["components"][kind][name]


def described(item):
    text = outside_code(item.get("description", ""), lambda part: part.replace("<", "&lt;"))
    return link_pages(text, REFERENCE)


def literal(value):
    return f"`{value if value and isinstance(value, str) else json.dumps(value)}`"


def type_of(schema):
    if "$ref" in schema:
        name = schema["$ref"].split("/")[-1]
        return f"[{name}](#{anchor(name)})"

    if "allOf" in schema:
        text = " and ".join(map(type_of, schema["allOf"]))
    elif "oneOf" in schema:
        text = " or ".join(map(type_of, schema["oneOf"]))
    elif "enum" in schema:
        text = ", ".join(literal(value) for value in schema["enum"] if value is not None)
    elif "items" in schema:
        text = "array of " + type_of(schema["items"])
    elif isinstance(schema.get("additionalProperties"), dict):
        text = "map of " + type_of(schema["additionalProperties"])
    else:
        text = schema.get("type", "object" if "properties" in schema else "any")

    bounds = ", ".join(f"{key} {literal(schema[key])}" for key in CONSTRAINTS if key in schema)
    return text + (f" ({bounds})" if bounds else "") + (" or null" * schema.get("nullable", 0))


def fields(schema, path=""):
    """Yield a row for each property, also of nested objects that have no name."""
    for part in schema.get("allOf", []) + schema.get("oneOf", []):
        yield from fields(part, path)
    if "items" in schema:
        yield from fields(schema["items"], path + "[]")
    if isinstance(schema.get("additionalProperties"), dict):
        yield from fields(schema["additionalProperties"], path + ".*")

    for name, field in schema.get("properties", {}).items():
        inner = f"{path}.{name}".lstrip(".")
        optional = "" if name in schema.get("required", ()) else " (optional)"
        yield f"`{inner}`{optional}", type_of(field), described(field)
        yield from fields(field, inner)


def field_table(schema):
    return table(("field", "type", "description"), fields(schema))


def body(title, item):
    schemas = {kind: form.get("schema", {}) for kind, form in item.get("content", {}).items()}
    yield f"**{title}**" + (f": {described(item)}" if described(item) else "")
    for kind, schema in schemas.items():
        yield f"`{kind}`: {type_of(schema)}. {described(schema)}"
        yield field_table(schema)


def parameter_row(parameter):
    name = f"`{parameter['name']}`" + ("" if parameter.get("required") else " (optional)")
    return name, parameter["in"], type_of(parameter["schema"]), described(parameter)


def operation(api, item, shared_parameters):
    yield item.get("summary", "").rstrip(".") + "." * ("summary" in item)
    yield described(item)
    if item.get("security") == []:
        yield "This request needs no token."
    for server in item.get("servers", ()):
        yield f"The base URL of this request is `{server['url']}`."

    parameters = [resolve(api, p) for p in shared_parameters + item.get("parameters", [])]
    yield table(("parameter", "in", "type", "description"), map(parameter_row, parameters))
    if "requestBody" in item:
        yield from body("Request body", item["requestBody"])

    errors = []
    for status, response in item["responses"].items():
        if is_shared_error(status, response):
            errors.append(f"[{status}](#response-{anchor(response['$ref'].split('/')[-1])})")
        else:
            yield from body(f"Status {status}", resolve(api, response))
    if errors:
        yield f"Error responses: {', '.join(errors)}."


def is_shared_error(status, response):
    return "$ref" in response and str(status) >= "400"


def api_page(source):
    api = yaml.safe_load(read(source))
    yield described(api["info"])
    for server in api.get("servers", ()):
        yield f"The default base URL is `{server['url']}`."
    yield from map(described, api["components"].get("securitySchemes", {}).values())
    yield f"[openapi.yaml](../../../{source}) specifies this API for OpenAPI code generators."

    yield "## Requests"
    errors = {}
    for path, methods in api["paths"].items():
        for method in ("get", "head", "post", "put", "patch", "delete"):
            if method not in methods:
                continue
            item = {"servers": methods.get("servers", ()), **methods[method]}
            yield f"### `{method.upper()} {path}`"
            yield from operation(api, item, methods.get("parameters", []))
            for status, response in item["responses"].items():
                if is_shared_error(status, response):
                    errors.setdefault(response["$ref"], set()).add(str(status))

    yield "## Error responses"
    for reference, statuses in errors.items():
        yield f"### Response {reference.split('/')[-1]}"
        yield from body("Status " + ", ".join(sorted(statuses)), resolve(api, {"$ref": reference}))

    yield "## Types"
    for name, schema in sorted(api["components"]["schemas"].items()):
        yield from (f"### {name}", described(schema), f"Type: {type_of(schema)}.")
        yield field_table(schema)


def pages():
    found = {}
    for name in "web", "airway":
        source = f"services/extras/{name}/openapi.yaml"
        title = f"HTTP API of perch-{name}"
        found[f"{REFERENCE}/http-{name}.md"] = document(title, source, api_page(source))
    return found
