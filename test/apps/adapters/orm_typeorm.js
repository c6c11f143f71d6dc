// Creates a schema with TypeORM, and saves entities, whose ids it takes to be consecutive.
"use strict";
const {DataSource, EntitySchema} = require("typeorm");
const {check, errorOf, run} = require("./orm");

const id = {type: Number, primary: true, generated: true};
const Order = new EntitySchema({
  name: "Order",
  columns: {id, label: {type: String, unique: true}},
  relations: {items: {type: "one-to-many", target: "Item", inverseSide: "order", cascade: true}},
});
const Item = new EntitySchema({
  name: "Item",
  columns: {id, label: {type: String}},
  relations: {order: {type: "many-to-one", target: "Order", onDelete: "CASCADE"}},
});
const Visit = new EntitySchema({name: "Visit", engine: "MyISAM", columns: {id, page: {type: String}}});

async function connect(host, username) {
  const source = await new DataSource({type: "mariadb", connectorPackage: "mysql2", host, username,
    password: process.env.APPS_PASSWORD, database: "typeorm", entities: [Order, Item, Visit]}).initialize();
  const orders = source.getRepository(Order);
  return {
    source,
    place: async label => (await orders.save({label, items: [{label}, {label}]})).id,
    find: async label => (await orders.findOneBy({label}))?.id,
    list: async () => (await orders.find({relations: {items: true}, order: {id: "ASC"}}))
      .map(order => [order.id, order.label, order.items.map(item => item.label)]),
    close: () => source.destroy(),
  };
}

run("TypeORM", connect, async ({source, list}) => {
  const orders = source.getRepository(Order), items = source.getRepository(Item);
  const visits = source.getRepository(Visit);
  await source.synchronize();
  const saved = await orders.save(["a", "b", "c", "d"].map(label => ({label, items: [{label}, {label}]})));
  check("each entity has the id of its row, and its own items",
    await list(), saved.map(order => [order.id, order.label, [order.label, order.label]]));
  const inserted = await visits.insert(["a", "b", "c"].map(page => ({page})));
  check("so has each of a bulk insert, also in MyISAM",
    inserted.identifiers, await visits.find({select: {id: true}, order: {id: "ASC"}}));
  await orders.save({id: saved[2].id, label: "e"});
  check("a save changes its own row", (await list()).map(order => order[1]), ["a", "b", "e", "d"]);
  check("a duplicate fails its transaction", await errorOf(source.transaction(async manager => {
    await manager.delete(Order, {label: "a"});
    await manager.insert(Order, {label: "b"});
  })), 1062);
  check("which leaves nothing", await items.count(), 8);
  await orders.remove(await orders.find());
  check("a removal cascades", await items.count(), 0);
  check("the schema needs no change",
    (await source.driver.createSchemaBuilder().log()).upQueries.map(query => query.query), []);
});
