// The rules for all JavaScript: the live page and the tests that Node.js runs (scripts/check-lint).
import js from "@eslint/js";
import stylistic from "@stylistic/eslint-plugin";
import { defineConfig, globalIgnores } from "eslint/config";
import globals from "globals";

export default defineConfig(
    globalIgnores(["build/", "build-*/", "**/vendor/"]),
    js.configs.recommended,
    {
        plugins: { "@stylistic": stylistic },
        rules: {
            "@stylistic/max-len": ["error", 120],
            "@stylistic/no-extra-semi": "error",
            "@stylistic/no-mixed-spaces-and-tabs": "error",
            "@stylistic/quotes": ["error", "double"],
            "@stylistic/semi": "error",
            "curly": "error",
            "eqeqeq": "error",
            "no-eval": "error",
            "no-implied-eval": "error",
            "no-inner-declarations": ["error", "functions", { blockScopedFunctions: "disallow" }],
            "no-shadow": "error",
            "no-var": "error",
            "prefer-const": "error",
            "require-atomic-updates": "error",
            // Names from the cluster must stay text.
            "no-restricted-properties": ["error", { property: "innerHTML" }, { property: "outerHTML" },
                { property: "insertAdjacentHTML" }, { property: "setHTMLUnsafe" },
                { object: "document", property: "write" }],
        },
    },
    { files: ["plugin/health/web/**/*.js"], languageOptions: { globals: globals.browser } },
    { files: ["test/**/*.js"], languageOptions: { globals: globals.nodeBuiltin } },
    // These find their packages by NODE_PATH, which only require() reads.
    { files: ["test/apps/adapters/**/*.js"], languageOptions: { sourceType: "commonjs" } },
);
