package com.example.words;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Path;
import java.util.Scanner;

/** A node. It adds each word that you type, and shows the whole index for a question mark. */
public final class Main {
  public static void main(String[] args) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "words");
    WordIndex index = WordIndex.init(system, Path.of("data"));

    Scanner input = new Scanner(System.in);
    while (input.hasNext()) {
      String word = input.next();
      try {
        if (word.equals("?")) {
          index.contents().forEach(System.out::println);
        } else {
          System.out.println(word + " is stored by rank " + index.add(word));
        }
      } catch (RuntimeException e) {
        System.out.println("failed: " + e.getMessage());
      }
    }
  }
}
