// The events of libyaml's parser. The library is loaded for the first text.
#pragma once
#include <stdbool.h>
#include <stddef.h>

/// The types of events, with libyaml's numbers.
enum {
    CYAML_STREAM_END = 2,
    CYAML_DOCUMENT_START = 3,
    CYAML_ALIAS = 5,
    CYAML_SCALAR = 6,
    CYAML_SEQUENCE_START = 7,
    CYAML_SEQUENCE_END = 8,
    CYAML_MAPPING_START = 9,
    CYAML_MAPPING_END = 10,
};

/// An event, or a mistake in the text. Its texts stay valid until the next one.
struct cyaml_event {
    int type;
    /// From 1.
    size_t line;
    /// The name that the node gets or that an alias refers to, and the node's tag; each may be null.
    const char *anchor, *tag;
    /// A scalar, or what is wrong.
    const char *text;
    size_t length;
    /// Whether a scalar stands without quotation marks.
    bool is_plain;
};

typedef struct cyaml_reader cyaml_reader;

/// Begins to read a copy of the UTF-8 text. Returns null if the library cannot be used; `problem` then says why.
cyaml_reader *cyaml_open(const unsigned char *text, size_t length, const char **problem);

/// Reads the next event. Returns false at a mistake, whose `line` and `text` the event then has.
bool cyaml_next(cyaml_reader *reader, struct cyaml_event *event);

void cyaml_close(cyaml_reader *reader);
