// unretain OBJECT: lets the linker leave out the functions of an ELF object that nothing refers to.
//
// Swift's standard library marks each public function SHF_GNU_RETAIN, for programs that export them. Strom exports
// nothing, and 700 KB of them are never called. Neither objcopy nor the linker has an option that clears the mark.
#include <elf.h>
#include <err.h>
#include <stdio.h>
#include <string.h>

int main(int count, char **arguments) {
    if (count != 2)
        errx(2, "usage: unretain OBJECT");
    const char *path = arguments[1];
    FILE *file = fopen(path, "r+b");
    if (!file)
        err(1, "%s", path);
    Elf64_Ehdr header;
    if (fread(&header, sizeof header, 1, file) != 1 || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 ||
        header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_type != ET_REL)
        errx(1, "%s is not a 64-bit ELF object", path);
    for (int index = 0; index < header.e_shnum; index++) {
        Elf64_Shdr section;
        long position = (long)(header.e_shoff + index * sizeof section);
        if (fseek(file, position, SEEK_SET) != 0 || fread(&section, sizeof section, 1, file) != 1)
            errx(1, "%s has no section %d", path, index);
        // Data keeps its mark: the runtime finds types and conformances by searching their sections.
        if (!(section.sh_flags & SHF_EXECINSTR))
            continue;
        section.sh_flags &= ~(Elf64_Xword)SHF_GNU_RETAIN;
        if (fseek(file, position, SEEK_SET) != 0 || fwrite(&section, sizeof section, 1, file) != 1)
            err(1, "%s", path);
    }
    if (fclose(file) != 0)
        err(1, "%s", path);
    return 0;
}
