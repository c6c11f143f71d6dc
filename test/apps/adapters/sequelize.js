// Inserts rows with Sequelize's bulkCreate(), which takes their ids to be consecutive, and then changes one of them.
"use strict";
const fs = require("node:fs");
const {isDeepStrictEqual} = require("node:util");
const {DataTypes, Sequelize} = require("sequelize");

function check(name, found, wanted) {
  console.log(name, found);
  fs.appendFileSync(process.env.APPS_RESULTS, `${isDeepStrictEqual(found, wanted) ? "pass" : "fail"}\t${name}\n`);
}

async function main() {
  const database = new Sequelize("sequelize", "app", process.env.APPS_PASSWORD,
    {host: process.env.APPS_HOST, dialect: "mysql"});
  const User = database.define("user", {name: DataTypes.STRING, admin: {type: DataTypes.BOOLEAN, defaultValue: false}});
  const stored = where => User.findAll({where, order: ["id"]});
  await database.sync();
  const users = await User.bulkCreate(["a", "b", "c", "d", "e", "f"].map(name => ({name})));
  check("each object has the id of its row", users.map(user => user.id), (await stored({})).map(user => user.id));
  await users[3].update({admin: true});
  check("an update changes its own row", (await stored({admin: true})).map(user => user.name), ["d"]);
  check("the next id follows", (await User.create({name: "g"})).id, 7);
  await database.close();
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
