/* Reads the ELF notes in memory, because an update may have replaced the file. */
#include "wsrep/os/build_id.h"

#include <link.h>
#include <stdio.h>
#include <string.h>

static size_t round_up(size_t size, size_t unit)
{
    return (size + unit - 1) / unit * unit;
}

static void read_notes(const unsigned char *notes, size_t size, size_t unit, char *out)
{
    ElfW(Nhdr) note;

    for (size_t at = 0; at + sizeof(note) <= size;) {
        memcpy(&note, notes + at, sizeof(note));
        const size_t name = at + sizeof(note), value = round_up(name + note.n_namesz, unit);

        at = round_up(value + note.n_descsz, unit);
        if (at > size || note.n_type != NT_GNU_BUILD_ID || note.n_namesz != sizeof(ELF_NOTE_GNU) ||
            memcmp(notes + name, ELF_NOTE_GNU, sizeof(ELF_NOTE_GNU)) != 0) {
            continue;
        }
        for (size_t i = 0; i < note.n_descsz && i < LS_BUILD_ID_SIZE / 2; i++) {
            snprintf(out + 2 * i, 3, "%02x", notes[value + i]);
        }
    }
}

/* The program is the first object, so this ends the iteration. */
static int read_program(struct dl_phdr_info *info, size_t size, void *out)
{
    for (size_t i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *part = &info->dlpi_phdr[i];

        if (part->p_type == PT_NOTE) {
            /* NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers */
            const void *notes = (const void *)(info->dlpi_addr + part->p_vaddr);

            read_notes(notes, part->p_memsz, part->p_align == 8 ? 8 : 4, out);
        }
    }
    return 1;
}

void ls_build_id_read(char out[LS_BUILD_ID_SIZE])
{
    out[0] = '\0';
    (void)dl_iterate_phdr(read_program, out);
}
