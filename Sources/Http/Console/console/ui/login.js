// The login. It covers the page, so an expired session loses nothing.
import { call, Failure } from "../lib/api.js";
import { toBase64 } from "../lib/base64.js";
import { find, h, patch } from "../lib/dom.js";
import { loadSession, session } from "../lib/session.js";
import { recall, remember } from "../lib/storage.js";
import { modal } from "./dialog.js";
import { field, valuesOf } from "./form.js";
import { button, dim, failure } from "./parts.js";

/** @type {Promise<void>?} */
let pending = null;
/** What went wrong before the page was loaded; the next login shows it. @type {unknown} */
let earlier = null;

/** Where the identity provider sends the browser back to. */
const redirect = new URL(".", location.href).href;

/** Trades a password or a token for the cookie. @param {string} Authorization */
async function trade(Authorization) {
    // A long token does not fit into one request with the cookie of an earlier one.
    if (Authorization.length > 2000) await call("POST", "/console/sso/forget").catch(() => {});
    await call("POST", "login", { headers: { Authorization } });
}

/** Goes to the identity provider. Only this tab has the seed with which the login can be finished. */
async function beginSignOn() {
    const { url, seed } = await call("POST", "/console/sso/begin", { body: { redirect } });
    remember("sessionStorage", "signOn", { seed, hash: location.hash });
    location.assign(url);
}

/** Logs in with the provider's answer in the URL, and returns to the page where the user was. */
export async function finishSignOn() {
    const { code, state, error, error_description } = Object.fromEntries(new URLSearchParams(location.search));
    const { seed, hash = "" } = recall("sessionStorage", "signOn") ?? {};
    remember("sessionStorage", "signOn", null);
    history.replaceState(null, "", redirect + hash);
    try {
        if (!seed) throw new Error("This tab has not begun the login, or the browser forbids it to store data");
        if (error) throw new Error(`The identity provider refused the login: ${error_description ?? error}`);
        const { token } = await call("POST", "/console/sso/finish", { body: { redirect, seed, code, state } });
        await trade(`Bearer ${token}`);
    } catch (failed) {
        earlier = failed;
    }
}

/** All calls that need a login wait for the same one. */
export function logIn() {
    return pending ??= (async () => {
        const { offered } = await call("GET", "/console/sso").catch(() => ({}));
        await new Promise((succeed) => show(succeed, offered));
        pending = earlier = null;
        if (session) await loadSession();
    })();
}

/** @param {(value?: unknown) => void} succeed @param {boolean} hasSignOn */
function show(succeed, hasSignOn) {
    const form = h("form.stack"), secret = { type: "password", required: true };
    let usesToken = false;

    function switchKind() {
        usesToken = !usesToken;
        draw();
        find("input", form)?.focus();
    }
    /** @param {unknown} [error] */
    function draw(error) {
        const value = session?.user?.replace(/^User:/, "");
        patch(form, [
            h("img", { src: "icon.svg", alt: "", width: 36, height: 36 }),
            h("h1", {}, "Log in to Strom"),
            dim(
                session
                    ? "Your session has ended. Log in to go on where you were."
                    : `Use ${hasSignOn ? "your identity provider, or " : ""}the credentials of a Kafka client.`,
            ),
            hasSignOn && button("Log in with single sign-on", () => beginSignOn().catch(draw), "primary"),
            usesToken ? field("Token of your identity provider", "token", secret) : [
                field("User", "user", { required: true, autocomplete: "username", value }),
                field("Password", "password", { ...secret, autocomplete: "current-password" }),
            ],
            h(hasSignOn ? "button" : "button.primary", {}, "Log in"),
            button(usesToken ? "Use a password" : "Use a token", switchKind, "quiet"),
            error != null && failure(error),
        ]);
    }
    form.onsubmit = (event) => {
        event.preventDefault();
        const { user, password, token } = valuesOf(form);
        const Authorization = usesToken ? `Bearer ${token.trim()}` : `Basic ${toBase64(`${user}:${password}`)}`;
        const refused = new Failure(401, "The credentials were refused", "Check what you typed, and try again.");
        trade(Authorization).then(() => {
            dialog.onclose = () => dialog.remove();
            dialog.close();
            succeed();
        }, (error) => draw(error.status === 401 ? refused : error));
    };
    if (recall("sessionStorage", "unrevoked")) {
        earlier = "This browser is logged out, but the cluster could not record that. " +
            "A copy of its cookie may work until it expires";
        remember("sessionStorage", "unrevoked", null);
    }
    draw(earlier);
    const dialog = modal("Log in", "login", form);
    dialog.onclose = () => dialog.showModal();
}
