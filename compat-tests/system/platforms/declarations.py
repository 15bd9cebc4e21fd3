"""What a compiled C file declares, read from its debug information, and whether two types are passed alike."""

from elftools.elf.elffile import ELFFile

ALIASES = {"DW_TAG_typedef", "DW_TAG_const_type", "DW_TAG_volatile_type", "DW_TAG_restrict_type"}
NUMBERS = {"DW_TAG_base_type", "DW_TAG_enumeration_type"}


def attribute(entry, name):
    found = entry.attributes.get(f"DW_AT_{name}")
    return found and (found.value.decode() if isinstance(found.value, bytes) else found.value)


def type_of(entry):
    """Without typedefs and qualifiers; None for void."""
    if "DW_AT_type" not in entry.attributes:
        return None
    found = entry.get_DIE_from_attribute("DW_AT_type")
    return type_of(found) if found.tag in ALIASES else found


def is_function_pointer(kind):
    return kind.tag == "DW_TAG_pointer_type" and (target := type_of(kind)) and target.tag == "DW_TAG_subroutine_type"


class Declarations:
    def __init__(self, path):
        with open(path, "rb") as file:
            self.entries = [entry for unit in ELFFile(file).get_dwarf_info().iter_CUs() for entry in unit.iter_DIEs()]

    def constants(self):
        """The names and values of enumerators and constant variables."""
        valued = [entry for entry in self.entries if "DW_AT_const_value" in entry.attributes]
        return [(attribute(entry, "name"), attribute(entry, "const_value")) for entry in valued]

    def functions(self, table):
        """The types of the function pointers in the variable or struct of that name, by their names."""
        for entry in self.entries:
            if entry.tag in ("DW_TAG_variable", "DW_TAG_structure_type") and attribute(entry, "name") == table:
                members = {attribute(each, "name"): type_of(each) for each in (type_of(entry) or entry).iter_children()}
                return {name: kind for name, kind in members.items() if is_function_pointer(kind)}
        return {}


def difference(ours, theirs):
    """Why a value of our type cannot stand for one of theirs, or None if it can."""
    if not ours or not theirs:
        return "only one is void" if ours or theirs else None
    if {ours.tag, theirs.tag} <= NUMBERS:
        return difference_of_numbers(ours, theirs)
    if ours.tag != theirs.tag:
        return f"{ours.tag} stands for {theirs.tag}"
    if ours.tag == "DW_TAG_pointer_type":
        targets = type_of(ours), type_of(theirs)
        is_opaque = any(not each or attribute(each, "declaration") for each in targets)
        return None if is_opaque else difference(*targets)
    if ours.tag == "DW_TAG_union_type":
        return "the union is larger" if attribute(ours, "byte_size") > attribute(theirs, "byte_size") else None
    return difference_of_parts(ours, theirs)


def difference_of_numbers(ours, theirs):
    sizes = attribute(ours, "byte_size"), attribute(theirs, "byte_size")
    # The sign of an enumeration is the compiler's choice, and that of `char` the processor's.
    has_sign = ours.tag == theirs.tag == "DW_TAG_base_type" and sizes[0] > 1
    if sizes[0] != sizes[1] or has_sign and attribute(ours, "encoding") != attribute(theirs, "encoding"):
        return f"{attribute(ours, 'name')} stands for {attribute(theirs, 'name')}"
    return None


def difference_of_parts(ours, theirs):
    """Compares the results and arguments of functions, or the members of structs."""
    parts = [[each, *each.iter_children()] for each in (ours, theirs)]
    layouts = [[(part.tag, attribute(part, "data_member_location")) for part in each] for each in parts]
    if layouts[0] != layouts[1]:
        return "the arguments or members differ in number or place"
    for number, pair in enumerate(zip(*parts)):
        if found := difference(*map(type_of, pair)):
            return f"{f'argument or member {number}' if number else 'result'}: {found}"
    return None
