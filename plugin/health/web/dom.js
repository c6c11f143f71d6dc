// Builds and updates elements. All text enters the page here, as text nodes, so a name can never become markup.

/** @typedef {Node | string | null} Child */
/** @typedef {Record<string, string | number>} Attributes */

/**
 * Replaces control characters, and the marks that would reverse the text around a name.
 * @param {string} text
 */
export function printable(text) {
    return text.replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, "\ufffd");
}

/** @param {Child[]} children */
function toNodes(children) {
    return children.flatMap((child) => {
        if (child === null) {
            return [];
        }
        return [child instanceof Node ? child : document.createTextNode(printable(String(child)))];
    });
}

/**
 * @template {Element} T
 * @param {T} element
 * @param {Attributes} attributes
 * @param {Child[]} children
 */
function fill(element, attributes, children) {
    for (const [name, value] of Object.entries(attributes)) {
        element.setAttribute(name, String(value));
    }
    element.append(...toNodes(children));
    return element;
}

/**
 * @param {string} tag
 * @param {Attributes} attributes
 * @param {...Child} children
 */
export function html(tag, attributes, ...children) {
    return fill(document.createElement(tag), attributes, children);
}

/**
 * @param {string} tag
 * @param {Attributes} attributes
 * @param {...Child} children
 */
export function svg(tag, attributes, ...children) {
    return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/** @param {string} id */
export function byId(id) {
    const element = document.getElementById(id);
    if (element === null) {
        throw new Error(`the page has no element ${id}`);
    }
    return element;
}

/**
 * @param {Element} element
 * @param {Element} model
 */
function copyAttributes(element, model) {
    for (const name of element.getAttributeNames().filter((old) => !model.hasAttribute(old))) {
        element.removeAttribute(name);
    }
    for (const { name, value } of model.attributes) {
        element.setAttribute(name, value);
    }
}

/**
 * Gives the parent these children. Changes only what differs, so that focus and selected text survive an update.
 * @param {Element} parent
 * @param {...Child} children
 */
export function update(parent, ...children) {
    const wanted = toNodes(children);
    const present = Array.from(parent.childNodes);
    wanted.forEach((node, i) => {
        const old = present[i];
        if (old === undefined) {
            parent.append(node);
        } else if (old.isEqualNode(node)) {
            return;
        } else if (old instanceof Element && node instanceof Element && old.tagName === node.tagName) {
            copyAttributes(old, node);
            update(old, ...node.childNodes);
        } else {
            old.replaceWith(node);
        }
    });
    present.slice(wanted.length).forEach((node) => node.remove());
}

/**
 * Stands for a level wherever colour alone would.
 * @type {Record<Level | "note", string>}
 */
export const SYMBOLS = { good: "✓", warning: "!", bad: "✕", unknown: "?", note: "i" };
