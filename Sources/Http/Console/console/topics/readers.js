// How other programs read a topic or its table. The names of topics have no characters that need an escape.
import { offers, session } from "../lib/session.js";
import { card, code, notice, prose, stack } from "../ui/parts.js";

/** @param {string} title @param {string} text @param {string} [hint] */
const example = (title, text, hint) => card(`Query with ${title}`, null, stack(hint && prose(hint), code(text)));

/** The examples that go through the catalog. @param {string} name */
export function tableReaders(name) {
    if (!offers("catalog")) {
        return notice("info", "The catalog is off", prose("Readers need `catalog` in `strom.admin.services`."));
    }
    const uri = new URL("../iceberg", location.href), needsLogin = session.canLogOut;
    const login = needsLogin
        ? `\n    CLIENT_ID 'USER', CLIENT_SECRET 'PASSWORD', OAUTH2_SERVER_URI '${uri}/v1/oauth/tokens'`
        : " AUTHORIZATION_TYPE 'none'";
    const sql =
        `ATTACH '' AS lake (TYPE iceberg, ENDPOINT '${uri}',${login});\nSELECT * FROM lake.live."${name}" LIMIT 10;`;
    const python = `from pyiceberg.catalog import load_catalog
catalog = load_catalog("strom", uri="${uri}"${needsLogin ? ', credential="USER:PASSWORD"' : ""})
print(catalog.load_table(("live", "${name}")).scan(limit=10).to_arrow())`;
    return [example("DuckDB", sql), example("Python and pyiceberg", python)];
}

/** The examples for any topic. @param {string} name @param {boolean} isTable */
export function readers(name, isTable) {
    const url = `${new URL("..", location.href)}`.replace(/\/$/, "");
    const options = Object.entries({ url, ...session.canLogOut && { username: "USER", password: "PASSWORD" } });
    const read = `records = strom.read("${url}", "${name}"${
        session.canLogOut ? ', user="USER", password="PASSWORD"' : ""
    })`;
    const flink = `CREATE CATALOG strom WITH ('type' = 'strom', ${
        options.map(([key, value]) => `'${key}' = '${value}'`).join(", ")
    });\nUSE CATALOG strom;\nSELECT * FROM \`${name}\`;`;
    const spark = [
        "spark-sql --conf spark.sql.catalog.strom=strom.spark.StromCatalog",
        ...options.map(([key, value]) => `--conf spark.sql.catalog.strom.${key}=${value}`),
        `-e 'SELECT * FROM strom.\`${name}\` LIMIT 10'`,
    ].join(" \\\n    ");
    return [
        example("Flink", flink, "Copy `strom-flink.jar` into Flink's `lib` first."),
        example("Spark", spark, "Copy `strom-spark.jar` into Spark's `jars` first."),
        example(
            "Python",
            `import strom\n${read}\nprint(records.slice(0, 10))`,
            "This needs the packages `strom` and `pyarrow`.",
        ),
        isTable ? tableReaders(name) : example(
            "DuckDB",
            `import duckdb, strom\n${read}\nduckdb.sql("SELECT * FROM records LIMIT 10").show()`,
            "With the setting `strom.lake=iceberg`, DuckDB can read the topic without Python.",
        ),
    ];
}
