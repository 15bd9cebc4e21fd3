// Calls of the API and the registry.

/** @typedef {Record<string, string | number | boolean | null | undefined>} Query */
/** @typedef {{query?: Query, body?: unknown, signal?: AbortSignal, headers?: Record<string, string>}} Options */

/** @type {Record<number, string>} */
const ADVICE = {
    0: "Check that it runs and that this machine reaches it, or open the console of another node.",
    403: "Ask an administrator for an ACL that allows this.",
    404: "Check the name. It may have been deleted.",
    414: "The filter is too long for a URL, which has at most 32 KiB.",
    500: "The broker's log has the details.",
    503: "Try again in a moment. The overview shows whether a node is down.",
};

export class Failure extends Error {
    /** @param {number} status @param {string} message @param {string?} [advice] @param {{position?: number, code?: string}} more */
    constructor(status, message, advice, { position, code } = {}) {
        super(message);
        this.status = status;
        // Without a code of Kafka, a refusal need not come from an ACL.
        const usual = status === 403 && !code ? undefined : ADVICE[status];
        // Advice that names a route is for callers of the API.
        this.advice = advice && !advice.includes("/api/v1/") ? advice : usual;
        this.position = position;
        this.code = code;
    }
}

/** `logIn` is awaited when a call needs a login; the call is then repeated. */
export const hooks = { logIn: () => Promise.resolve() };

/** @param {number} ms */
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** A template whose values are escaped as parts of a path. @param {TemplateStringsArray} raw @param {(string | number)[]} values */
export const path = (raw, ...values) => String.raw({ raw }, ...values.map(encodeURIComponent));

/** @param {Query} query */
export function search(query) {
    const given = Object.entries(query).filter(([, value]) => value || value === 0);
    return given.map(([name, value], index) => (index ? "&" : "?") + path`${name}=${String(value)}`).join("");
}

/** `topics` is under /api/v1, and `/subjects` at the listener's root. @param {string} route @param {Query} query */
export function url(route, query = {}) {
    // Browsers resolve dots and proxies decode slashes, which names something else. Some routes take it in the query.
    const [, noun, name, rest = ""] = route.match(/^(groups|users|transactions)\/(\.\.?|[^/]*%2F[^/]*)(\/.*)?$/) ?? [];
    if (name) [route, query] = [`${noun}/-${rest}`, { ...query, name: decodeURIComponent(name) }];
    if (/\/(\/|$)|(\/|%2F)\.\.?(\/|%2F|$)/.test(route)) {
        throw new Failure(400, 'A URL cannot hold an empty name, "." or ".."', "Use the command line for it.");
    }
    return new URL((route[0] === "/" ? ".." : "../api/v1/") + route + search(query), location.href).href;
}

/** @param {string} method @param {string} route @param {Options} options @returns {Promise<Response>} */
export async function request(method, route, options = {}) {
    const { query, signal } = options;
    const body = typeof options.body === "string" ? options.body : JSON.stringify(options.body);
    const headers = { "X-Requested-With": "strom", "Content-Type": "application/json", ...options.headers };
    const answer = await fetch(url(route, query), { method, headers, signal, body }).catch(() => {
        signal?.throwIfAborted();
        throw new Failure(0, "The broker does not answer");
    });
    if (answer.ok) return answer;
    if (answer.status === 401 && route !== "login") {
        await hooks.logIn();
        return request(method, route, options);
    }
    const seconds = Number(answer.headers.get("Retry-After"));
    if (answer.status === 429 && method === "GET" && seconds > 0 && seconds <= 60) {
        await pause(1000 * seconds);
        return request(method, route, options);
    }
    const text = await answer.text();
    const found = answer.headers.get("Content-Type")?.includes("json") ? JSON.parse(text) : {};
    const { message = text.slice(0, 300) || answer.statusText, advice } = found.error ?? found;
    throw new Failure(answer.status, message, advice, found.error);
}

/**
 * Reads with the `filter` of a query. One that a URL may not hold goes to `longRoute`, in the body.
 * @param {string} route @param {Query} query @param {AbortSignal} signal
 */
export function filtered(route, query, signal, longRoute = route) {
    const { filter, ...rest } = query;
    if (new Blob([String(filter)]).size <= 4096) return request("GET", route, { query, signal });
    return request("POST", longRoute, { query: rest, body: { filter }, signal });
}

/** @param {string} method @param {string} route @param {Options} [options] */
export async function call(method, route, options) {
    return JSON.parse(await (await request(method, route, options)).text() || "null");
}

/** Null for what the user may not see, or what is not there. @template T @param {Promise<T>} answer */
export const optional = (answer) =>
    answer.catch((error) => [403, 404].includes(error.status) ? null : Promise.reject(error));
