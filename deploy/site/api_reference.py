"""Writes the OpenAPI document of /v1 as Markdown, so that the site's search finds its routes and fields."""

import json
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]

# These keywords of a schema have their own place on the page. Every other one is printed as a constraint.
STRUCTURE = {"$ref", "type", "items", "anyOf", "description", "properties", "required", "enum", "additionalProperties"}


def render(document: Json) -> str:
    """Return the whole page."""
    blocks = ["# Routes and fields of /v1", document["info"]["description"], "## Routes"]
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            blocks += [f"### {operation['summary']}", f"`{method.upper()} {path}`", *route(document, operation)]
    blocks.append("## Schemas")
    for name, schema in document["components"]["schemas"].items():
        blocks += [f"### {name}", f"Type: {type_of(schema)}. {meaning(schema)}", fields(schema)]
    return "\n\n".join(blocks) + "\n"


def route(document: Json, operation: Json) -> Iterator[str]:
    """Yield the parameters, body, examples and responses of an operation."""
    yield operation.get("description", "")
    parameters = [resolve(document, parameter) for parameter in operation.get("parameters", [])]
    yield table(["Parameter", "In", "Type", "Meaning"], [parameter_row(parameter) for parameter in parameters])
    for body in operation.get("requestBody", {}).get("content", {}).values():
        yield f"**Body:** {type_of(body['schema'])}"
        yield fields(body["schema"])
        for example in body.get("examples", {}).values():
            yield f"{example['summary']}:\n\n{code_block(example['value'])}"
    for status, reference in operation["responses"].items():
        response = resolve(document, reference)
        schemas = [body["schema"] for body in response.get("content", {}).values()]
        label = "Any other response" if status == "default" else f"Response {status}"
        yield " ".join([f"**{label}:**", response["description"], *(f"Type: {type_of(s)}." for s in schemas)])
        yield from map(fields, schemas)
        headers = response.get("headers", {}).items()
        yield "\n".join(f"- `{name}`: {resolve(document, header)['description']}" for name, header in headers)


def code_block(value: Json | str) -> str:
    """Return an example of a body, which is a string if it is a file."""
    if isinstance(value, str):
        return f"```text\n{value}```"
    return f"```json\n{json.dumps(value, indent=2, default=str)}\n```"


def resolve(document: Json, value: Json) -> Json:
    """Return the component that a value refers to, or else the value."""
    if "$ref" not in value:
        return value
    section, name = value["$ref"].split("/")[-2:]
    return {**document["components"][section][name], **value}


def parameter_row(parameter: Json) -> list[str]:
    """Return the cells that describe a parameter."""
    schema = {**parameter["schema"], "description": parameter.get("description", "")}
    text = meaning(schema, required=parameter.get("required", False))
    return [f"`{parameter['name']}`", parameter["in"], type_of(schema), text]


def fields(schema: Json) -> str:
    """Return the table of an object's fields."""
    return table(["Field", "Type", "Meaning"], list(field_rows(schema, "")))


def field_rows(schema: Json, prefix: str) -> Iterator[list[str]]:
    """Yield a row for each field, including those of nested objects that have no schema of their own."""
    for name, field in schema.get("properties", {}).items():
        yield [f"`{prefix}{name}`", type_of(field), meaning(field, required=name in schema.get("required", []))]
        yield from field_rows(field, f"{prefix}{name}.")
        yield from field_rows(field.get("items", {}), f"{prefix}{name}[].")


def type_of(schema: Json) -> str:
    """Return a schema's type, with links to the named ones."""
    if "$ref" in schema:
        name = schema["$ref"].split("/")[-1]
        return f"[{name}](#{name.lower()})"
    if "anyOf" in schema:
        return " or ".join(map(type_of, schema["anyOf"]))
    if "items" in schema:
        return f"array of {type_of(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        return f"map of {type_of(schema['additionalProperties'])}"
    return str(schema.get("type", "any"))


def meaning(schema: Json, *, required: bool = False) -> str:
    """Return a schema's description and its constraints."""
    parts = ["**Required.**" if required else "", schema.get("description", "")]
    if "enum" in schema:
        parts.append("One of " + ", ".join(f"`{value}`" for value in schema["enum"]) + ".")
    parts += [f"`{keyword}: {json.dumps(value)}`" for keyword, value in schema.items() if keyword not in STRUCTURE]
    element = schema.get("items") or schema.get("additionalProperties")
    if isinstance(element, dict) and meaning(element):
        parts.append(f"Each value: {meaning(element)}")
    return " ".join(" ".join(parts).split())


def table(header: list[str], rows: list[list[str]]) -> str:
    """Return a Markdown table, or nothing if it has no rows."""
    if not rows:
        return ""
    lines = [header, ["---"] * len(header), *rows]
    return "\n".join("| " + " | ".join(cell.replace("|", "\\|") for cell in line) + " |" for line in lines)
