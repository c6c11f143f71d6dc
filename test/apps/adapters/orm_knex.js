// Runs migrations, inserts and transactions with knex.
"use strict";
const makeKnex = require("knex");
const {check, errorOf, run} = require("./orm");

const migrations = {
  shop: {
    up: knex => knex.schema
      .createTable("orders", t => { t.increments(); t.string("label").unique(); })
      .createTable("items", t => {
        t.increments();
        t.integer("order_id").unsigned().references("orders.id");
        t.string("label");
      }),
    down: knex => knex.schema.dropTable("items").dropTable("orders"),
  },
  // knex adds a foreign key by ALTER TABLE, also to a table that it has just created.
  library: {
    up: knex => knex.schema
      .createTable("authors", t => { t.engine("MyISAM"); t.increments(); t.string("name"); })
      .createTable("books", t => {
        t.engine("MyISAM");
        t.increments();
        t.integer("author_id").unsigned().references("authors.id").onDelete("CASCADE");
      }),
    down: knex => knex.schema
      .alterTable("books", t => { t.dropIndex("author_id", "books_author_id_foreign"); })
      .dropTable("authors").dropTable("books"),
  },
};
const migrationSource = {
  getMigrations: async () => Object.keys(migrations),
  getMigrationName: name => name,
  getMigration: async name => migrations[name],
};

function connect(host, user) {
  const knex = makeKnex({client: "mysql2", migrations: {migrationSource},
    connection: {host, user, password: process.env.APPS_PASSWORD, database: "knex"}});
  return {
    knex,
    place: label => knex.transaction(async trx => {
      const [id] = await trx("orders").insert({label});
      await trx("items").insert([{order_id: id, label}, {order_id: id, label}]);
      return id;
    }),
    find: async label => (await knex("orders").where({label}).pluck("id"))[0],
    async list() {
      const items = await knex("items");
      return (await knex("orders").orderBy("id")).map(order =>
        [order.id, order.label, items.filter(item => item.order_id === order.id).map(item => item.label)]);
    },
    close: () => knex.destroy(),
  };
}

run("knex", connect, async ({knex}) => {
  check("the migrations run", await knex.migrate.latest(), [1, ["shop", "library"]]);
  const [first] = await knex("orders").insert(["a", "b", "c"].map(label => ({label})));
  check("the ids of one insert follow its first",
    await knex("orders").orderBy("id").pluck("id"), [first, first + 1, first + 2]);
  await knex("orders").insert({id: first, label: "d"}).onConflict("id").merge();
  check("an upsert changes its row", await knex("orders").orderBy("id").pluck("label"), ["d", "b", "c"]);
  await knex.transaction(async trx => {
    await trx("orders").where({label: "b"}).del();
    await errorOf(trx.transaction(inner =>
      inner("orders").insert({label: "e"}).then(() => inner("orders").insert({label: "c"}))));
  });
  check("a nested transaction is rolled back alone", await knex("orders").orderBy("id").pluck("label"), ["d", "c"]);
  check("InnoDB enforces a foreign key", await errorOf(knex("items").insert({order_id: 99})), 1452);

  const [author] = await knex("authors").insert({name: "a"});
  check("MyISAM ignores one", await errorOf(knex("books").insert([{author_id: author}, {author_id: 99}])), 0);
  await knex("authors").del();
  check("and cascades nothing", await knex("books").orderBy("id").pluck("author_id"), [author, 99]);
  check("the migrations are rolled back", await knex.migrate.rollback(), [1, ["library", "shop"]]);
  check("and run again", await knex.migrate.latest(), [1, ["shop", "library"]]);
});
