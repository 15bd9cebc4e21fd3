import { h } from "../lib/dom.js";

const RING = "M12 3a9 9 0 1 0 .01 0";
const PATHS = {
    overview: "M3 13h4l3-8 4 14 3-6h4",
    topics: "M4 6h16M4 12h11M4 18h14",
    groups: "M3 12h18M8 12c4 0 2-7 7-7h6M8 12c4 0 2 7 7 7h6",
    schemas: "M9 4C4 4 9 12 4 12c5 0 0 8 5 8M15 4c5 0 0 8 5 8-5 0 0 8-5 8",
    clients: "M5 20v-7M12 20V4M19 20v-11",
    transactions: "M4 8h16l-4-4M20 16H4l4 4",
    tables: "M4 5h16v14H4zM4 10h16M10 5v14",
    cluster: "M4 4h16v6H4zM4 14h16v6H4zM8 7h.1M8 17h.1",
    access: "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
    search: "M11 4a7 7 0 1 0 .01 0M16 16l5 5",
    copy: "M9 9h11v11H9zM5 15H4V4h11v1",
    close: "M6 6l12 12M18 6 6 18",
    good: RING + "M8 12l3 3 5-6",
    info: RING + "M12 8v.1M12 12v4",
    warn: "M12 4 2 20h20zM12 10v4M12 17v.1",
    bad: RING + "M12 8v4M12 16v.1",
};

/** @typedef {keyof PATHS} Icon */

/** @param {Icon} name */
export const icon = (name) =>
    h("svg.icon", { viewBox: "0 0 24 24", "aria-hidden": true }, h("path", { d: PATHS[name] }));
