// What the suites of knex and TypeORM share: checks, a load across a switchover, and one on three writers.
"use strict";
const fs = require("node:fs");
const {setTimeout: sleep} = require("node:timers/promises");
const {isDeepStrictEqual} = require("node:util");

const AFTER_SWITCHOVER = 50;
const SPREAD_ORDERS = 200;

function check(name, found, wanted) {
  const passes = isDeepStrictEqual(found, wanted);
  console.log(name, passes ? "" : {found, wanted});
  fs.appendFileSync(process.env.APPS_RESULTS, `${passes ? "pass" : "fail"}\t${name}\n`);
}

// Returns the number of the SQL error that the work ends with, or 0.
const errorOf = work => work.then(() => 0, error => error.errno ?? error.message);

// Places one order after the other, and returns the id that each got by its label. As an application would, it repeats
// one whose connection was lost, unless that order exists.
async function placeOrdersAcrossSwitchover(shop) {
  const placed = new Map();
  for (let left = AFTER_SWITCHOVER; left > 0; left -= fs.existsSync("switched")) {
    const label = `order ${placed.size}`;
    for (let attempt = 0; !placed.has(label); attempt++) {
      try {
        placed.set(label, (attempt > 0 && await shop.find(label)) || await shop.place(label));
      } catch (error) {
        console.log(label, error.message);
        if (attempt === 50) {
          throw error;
        }
        await sleep(200);
      }
    }
    if (placed.size === 20) {
      fs.writeFileSync("loaded", "");
    }
    await sleep(10);
  }
  return placed;
}

// `shop` has place(label), which stores an order with two items of that label and returns its id; find(label);
// and list(), which returns each order's id, label and labels of items.
async function checkSwitchover(shop) {
  const placed = await placeOrdersAcrossSwitchover(shop);
  check("across a switchover, each order is stored once, under its id and with its items",
    await shop.list(), [...placed].map(([label, id]) => [id, label, [label, label]]));
}

// Prints the share of orders that get error 1213, with one client on each node.
async function measureSpread(name, connect) {
  const shops = await Promise.all(process.env.APPS_WRITERS.split(" ").map(host => connect(host, "spread")));
  const errors = (await Promise.all(shops.map(async (shop, node) => {
    const found = [];
    for (let i = 0; i < SPREAD_ORDERS; i++) {
      found.push(await errorOf(shop.place(`spread ${node} ${i}`)));
    }
    await shop.close();
    return found;
  }))).flat();
  const count = test => errors.filter(test).length;
  console.log(`${name}, ${shops.length} writers: of ${errors.length} transactions ` +
    `${count(error => error === 1213)} got error 1213, and ${count(error => error !== 0 && error !== 1213)} another`);
}

// connect(host, user) returns a shop, which also has close(). test(shop) creates its tables, and leaves no order.
async function run(name, connect, test) {
  try {
    if (process.env.APPS_WRITERS) {
      await measureSpread(name, connect);
      return;
    }
    const shop = await connect(process.env.APPS_HOST, "app");
    await test(shop);
    await checkSwitchover(shop);
    await shop.close();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}

module.exports = {check, errorOf, run};
