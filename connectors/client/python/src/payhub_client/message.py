"""The base class of the generated types."""

from decimal import Decimal
from typing import Any, Self

from pydantic import BaseModel, ConfigDict, SerializerFunctionWrapHandler, field_serializer
from pydantic.alias_generators import to_camel


def _json_name(field: str) -> str:
    return to_camel(field.removesuffix("_"))  # `from` is a keyword, so its field is `from_`.


class Message(BaseModel):
    """A part of a request or response. Its fields are in snake case here, and in camel case in JSON."""

    model_config = ConfigDict(alias_generator=_json_name, validate_by_name=True, hide_input_in_errors=True)

    def __new__(cls, /, **fields: object) -> Self:
        """Rejects a misspelt field in the caller's code. Parsing still ignores those that a later hub sends."""
        for name in fields.keys() - cls.model_fields.keys():
            raise TypeError(f"{cls.__name__} has no field {name}")
        return super().__new__(cls)

    @field_serializer("*", mode="wrap", when_used="json")
    def _plain_amount(self, value: object, serialize: SerializerFunctionWrapHandler) -> object:
        """Equal amounts must make the same request. `normalize` would round to the program's decimal context."""
        if not isinstance(value, Decimal):
            return serialize(value)
        text = format(value, "f")
        return text.rstrip("0").removesuffix(".") if "." in text else text

    def to_wire(self) -> dict[str, Any]:
        """Returns the message as the API has it."""
        return self.model_dump(mode="json", by_alias=True, exclude_none=True)
