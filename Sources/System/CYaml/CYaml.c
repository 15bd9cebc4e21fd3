#include "CYaml.h"
#include "CLoader.h"

#include <stdlib.h>
#include <string.h>

enum { READER_ERROR = 2, PLAIN_SCALAR_STYLE = 1 };

struct mark {
    size_t index, line, column;
};

/// The caller of libyaml provides the memory of a parser. This is its public beginning, and room for the rest (480
/// bytes in all).
struct parser {
    int error;
    const char *problem;
    size_t problem_offset;
    int problem_value;
    struct mark problem_mark;
    char rest[1024];
};

/// libyaml's event has a union, whose largest member is the scalar. Aliases, sequences and mappings begin as that does.
struct event {
    int type;
    const char *anchor, *tag, *value;
    size_t length;
    int plain_implicit, quoted_implicit, style;
    struct mark start_mark, end_mark;
};

struct cyaml_reader {
    struct parser parser;
    struct event event;
    unsigned char text[];
};

static struct {
    int (*parser_initialize)(void *parser);
    void (*parser_set_input_string)(void *parser, const unsigned char *text, size_t length);
    int (*parser_parse)(void *parser, void *event);
    void (*event_delete)(void *event);
    void (*parser_delete)(void *parser);
} yaml;

static struct shared_library library = {
    .title = "libyaml",
    .debian = "libyaml-0-2",
    .rhel = "libyaml",
    .files = (const char *const[]){"libyaml-0.so.2", NULL},
    .functions =
        (const struct library_function[]){
            {"yaml_parser_initialize", &yaml.parser_initialize},
            {"yaml_parser_set_input_string", &yaml.parser_set_input_string},
            {"yaml_parser_parse", &yaml.parser_parse},
            {"yaml_event_delete", &yaml.event_delete},
            {"yaml_parser_delete", &yaml.parser_delete},
            {NULL},
        },
};

cyaml_reader *cyaml_open(const unsigned char *text, size_t length, const char **problem) {
    if (!library_load(&library, problem))
        return NULL;
    cyaml_reader *reader = calloc(1, sizeof *reader + length);
    if (!reader || !yaml.parser_initialize(&reader->parser))
        abort();
    memcpy(reader->text, text, length);
    yaml.parser_set_input_string(&reader->parser, reader->text, length);
    return reader;
}

/// Of a character that YAML forbids, libyaml tells only the offset.
static size_t line_of_mistake(const cyaml_reader *reader) {
    if (reader->parser.error != READER_ERROR)
        return reader->parser.problem_mark.line + 1;
    size_t line = 1;
    for (size_t place = 0; place < reader->parser.problem_offset; place++)
        line += reader->text[place] == '\n';
    return line;
}

bool cyaml_next(cyaml_reader *reader, struct cyaml_event *event) {
    struct event *own = &reader->event;
    yaml.event_delete(own);
    if (!yaml.parser_parse(&reader->parser, own)) {
        const char *problem = reader->parser.problem ? reader->parser.problem : "no memory is left";
        *event = (struct cyaml_event){.line = line_of_mistake(reader), .text = problem, .length = strlen(problem)};
        return false;
    }
    bool is_scalar = own->type == CYAML_SCALAR;
    bool is_node = is_scalar || own->type == CYAML_SEQUENCE_START || own->type == CYAML_MAPPING_START;
    *event = (struct cyaml_event){
        .type = own->type,
        .line = own->start_mark.line + 1,
        .anchor = is_node || own->type == CYAML_ALIAS ? own->anchor : NULL,
        .tag = is_node ? own->tag : NULL,
        .text = is_scalar ? own->value : NULL,
        .length = is_scalar ? own->length : 0,
        .is_plain = is_scalar && own->style == PLAIN_SCALAR_STYLE,
    };
    return true;
}

void cyaml_close(cyaml_reader *reader) {
    yaml.event_delete(&reader->event);
    yaml.parser_delete(&reader->parser);
    free(reader);
}
