"""Generates the enums, the structs and the lists of JSON names."""

from dataclasses import dataclass

from .cpp_text import braced, comment, generated, indented, source_file
from .cpp_types import (
    cpp_shape,
    declaration,
    enumerator,
    member_name,
    string_literal,
    value_type,
)
from .schema import COMMON_TYPES, Crd, Field, Shape

_ALL_CRDS = "crds/*.yaml"
_STRUCT_INCLUDES = ["<chrono>", "<cstdint>", "<map>", "<optional>", "<string>", "<vector>", '"operator/api/meta.h"']


@dataclass
class _NamedType:
    """A struct or enum, and the fields that have it as their title."""

    name: str
    uses: list[tuple[Crd, Field]]

    @property
    def field(self) -> Field:
        return self.uses[0][1]

    @property
    def header(self) -> str:
        if self.field.shape is Shape.ENUM:
            return "enums.h"
        plurals = {crd.plural for crd, _ in self.uses}
        return f"{plurals.pop()}.h" if len(plurals) == 1 else "shared.h"

    def comment(self) -> list[str]:
        places = ", ".join(f"{crd.kind}.{field.path}" for crd, field in self.uses)
        if len(self.uses) > 1:
            return comment(f"The type of {places}.")
        return comment(f"{places}: {self.field.description}")


def _definition(field: Field) -> list[tuple[str, str]]:
    """What must be equal wherever a title is used."""
    members = [(child.name, declaration(child)) for child in field.properties]
    return members + [(value, enumerator(field, value)) for value in field.values]


def _named_types(crds: list[Crd]) -> list[_NamedType]:
    """Each type comes after the types of its members."""
    types: dict[str, _NamedType] = {}
    for crd in crds:
        for field in crd.root.descendants():
            if cpp_shape(field) not in (Shape.OBJECT, Shape.ENUM) or field.title in COMMON_TYPES:
                continue
            named = types.setdefault(value_type(field), _NamedType(field.title, []))
            named.uses.append((crd, field))
            if _definition(field) != _definition(named.field):
                raise field.error(
                    f"{named.name} is defined differently at {named.field.location}; make both equal or change a title"
                )
    return list(types.values())


def _enum(named: _NamedType) -> list[str]:
    values = named.field.values
    words = [string_literal(value) for value in values]
    return [
        *named.comment(),
        *braced(f"enum class {named.name} ", [enumerator(named.field, value) for value in values], ";"),
        "template <>",
        f"struct EnumWords<{named.name}> {{",
        *indented(braced("static constexpr auto kWords = std::to_array<std::string_view>(", words, ");")),
        "};",
    ]


def _struct(name: str, members: list[str]) -> list[str]:
    equality = f"bool operator==(const {name}&) const = default;"
    return [f"struct {name} {{", *indented([*members, "", equality] if members else [equality]), "};"]


def _nested_struct(named: _NamedType) -> list[str]:
    members = []
    for field in named.field.properties:
        members += [line[2:] for line in comment(field.description, "  ")] + [declaration(field)]
    return named.comment() + _struct(named.name, members)


def _resource_struct(crd: Crd) -> list[str]:
    members = ["ObjectMeta meta;", *(declaration(field) for field in crd.root.properties)]
    if "written-fields" in crd.root.hints:
        members.append("WrittenFields written;  // derived from the metadata when the object is read; never stored")
    return [
        *comment(crd.root.description),
        *_struct(crd.kind, members),
        "",
        "template <>",
        f"struct Kind<{crd.kind}> {{",
        f"  static constexpr std::string_view kName = {string_literal(crd.kind)};",
        f"  static constexpr std::string_view kPlural = {string_literal(crd.plural)};",
        "};",
    ]


def _fields_function(named: _NamedType) -> list[str]:
    if not named.field.properties:
        return ["template <typename V>", f"void Fields(V& /*v*/, {named.name}& /*s*/) {{}}"]
    calls = [f"  v({string_literal(field.name)}, s.{member_name(field)});" for field in named.field.properties]
    return ["template <typename V>", f"void Fields(V& v, {named.name}& s) {{", *calls, "}"]


def render(crds: list[Crd]) -> dict[str, str]:
    """The headers by file name: one for each CRD, and enums.h, shared.h and fields.h."""
    types = _named_types(crds)
    files: dict[str, str] = {}

    def add(name: str, summary: str, origin: str, includes: list[str], blocks: list[list[str]]) -> None:
        files[name] = source_file(name, summary, origin, includes, blocks)

    def structs_in(header: str) -> list[list[str]]:
        return [_nested_struct(named) for named in types if named.header == header]

    enums = [["template <typename E>", "struct EnumWords;"], *(_enum(t) for t in types if t.header == "enums.h")]
    add("enums.h", "The enums of the API, with their JSON spelling.", _ALL_CRDS, ["<array>", "<string_view>"], enums)
    add("shared.h", "The structs that several CRDs use.", _ALL_CRDS, _STRUCT_INCLUDES, structs_in("shared.h"))
    for crd in crds:
        name = f"{crd.plural}.h"
        summary = f"{crd.kind}: its spec and status. The member initializers are the defaults."
        includes = [*_STRUCT_INCLUDES, "<string_view>", generated("shared.h")]
        add(name, summary, f"crds/{crd.plural}.yaml", includes, [*structs_in(name), _resource_struct(crd)])
    add(
        "fields.h",
        'Fields: calls v("jsonName", member) for each member of a struct.',
        _ALL_CRDS,
        [generated(f"{crd.plural}.h") for crd in crds],
        [_fields_function(named) for named in types if named.field.shape is Shape.OBJECT],
    )
    return files
